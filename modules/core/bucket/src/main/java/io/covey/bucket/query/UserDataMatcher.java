package io.covey.bucket.query;

import io.covey.bucket.command.OutboxEffect;
import io.covey.bucket.command.UserDataQuery;
import io.covey.bucket.command.UserDataQuery.Item;
import io.covey.bucket.deadletter.DeniedQueue;
import io.covey.bucket.model.DelayedKey;
import io.covey.bucket.model.DelayedMessage;
import io.covey.bucket.model.SessionKind;
import io.covey.bucket.model.Will;
import io.covey.bucket.model.seen.LastConnection;
import io.covey.bucket.session.SessionState;
import io.covey.protocol.Identity;
import io.covey.protocol.topic.Namespace;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Decides which sessions and messages belong to the users of a {@link UserDataQuery}. Each method returns null for others. */
record UserDataMatcher(UserDataQuery query, SlicedSearch search) {
    // The prefixes of owners, which the authenticator assigns and sessions store.
    private static final String ESCAPED_USER = "$user/";
    private static final Pattern NO_USER = Pattern.compile("\\$(attribute|certificate|role)/");

    /**
     * Matches a session that is bound to the user, or is unbound and was last used by it. One that is bound to an
     * attribute or a certificate outlives its users, unless it still has the user's will.
     */
    @Nullable
    Item ofSession(SessionState session) {
        if (session.kind() != SessionKind.CLIENT) {
            return null;
        }
        String clientId = session.clientId();
        String owner = session.user();
        if (owner != null && !NO_USER.matcher(owner).lookingAt()) {
            return isOwner(clientId, owner) ? item(session, "") : null;
        }
        Will will = session.will();
        Will.Sender sender = will == null ? null : will.sender();
        if (sender != null && isSender(clientId, sender.identity())) {
            return item(session, sender.subject());
        }
        LastConnection last = owner == null || session.owner() != null
                ? search.describe(session).last()
                : null;
        return last != null
                        && !last.origin().authMethod().isEmpty()
                        && query.includes(clientId, last.origin().user())
                ? item(session, "")
                : null;
    }

    @Nullable
    Item ofClientId(String clientId, String owner) {
        return isOwner(clientId, owner) ? new Item(clientId, 0, false, "") : null;
    }

    /** Unlike the owner of a session, that of a group has the prefix of its tenant. */
    @Nullable
    Item ofGroup(String filter, String owner) {
        return isOwner(owner, Namespace.local(owner)) ? new Item(filter, 0, false, "") : null;
    }

    private boolean isOwner(String clientId, String owner) {
        return !NO_USER.matcher(owner).lookingAt()
                && query.includes(
                        clientId, owner.startsWith(ESCAPED_USER) ? owner.substring(ESCAPED_USER.length()) : owner);
    }

    @Nullable
    Item ofQueue(SessionState session) {
        String user = DeniedQueue.userOf(session.clientId());
        return user != null && query.users().contains(user) ? item(session, "") : null;
    }

    private Item item(SessionState session, String subject) {
        long messages =
                session.durable() == null ? -1 : search.describe(session).queueMessages();
        return new Item(session.clientId(), messages, session.owner() != null, subject);
    }

    @Nullable
    Item ofDelayed(DelayedKey key, DelayedMessage delayed) {
        return isSender(delayed.clientId(), delayed.identity())
                ? new Item(key.toCursor(), 1, false, delayed.subject())
                : null;
    }

    @Nullable
    Item ofDue(long number, OutboxEffect effect) {
        if (effect instanceof OutboxEffect.PublishDelayed due
                && isSender(due.delayed().clientId(), due.delayed().identity())) {
            return new Item(Long.toString(number), 1, true, due.delayed().subject());
        }
        Will.Sender sender = effect instanceof OutboxEffect.PublishWill will ? will.sender() : null;
        return sender != null && isSender(((OutboxEffect.PublishWill) effect).clientId(), sender.identity())
                ? new Item(Long.toString(number), 1, true, sender.subject())
                : null;
    }

    private boolean isSender(String clientId, String identity) {
        return query.includes(clientId, Identity.decode(identity).user());
    }
}
