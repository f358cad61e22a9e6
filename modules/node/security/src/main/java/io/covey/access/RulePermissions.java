package io.covey.access;

import io.covey.access.ClientRules.Decision;
import io.covey.connection.spi.Permissions;
import io.covey.protocol.QoS;
import io.covey.protocol.topic.TopicFilters;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The permissions of one client. Rule changes apply from the next check on. Confined to the client's connection.
 *
 * <p>Caches the last allowed topic for publishing and for receiving. The publish cache compares by identity, because
 * the broker reuses the string while a client stays on one topic.
 */
final class RulePermissions implements Permissions {
    /** Longer topic names are not cached, so that an idle connection holds little memory. */
    private static final int KEPT_TOPIC_CHARACTERS_MAX = 512;

    private final Supplier<Rules> source;
    private final ClientIdentity client;
    private final DenialListener denials;
    private final boolean endsRefusedPublisher;
    private final List<RuleTree> perClientRules;
    private final WithoutRules withoutRules;
    private Rules rules;

    /** Null while the client is unrestricted. */
    private @Nullable ClientRules own;

    private String published = "";
    private int publishedAs;
    private String received = "";

    /**
     * @param source supplies the active rules
     * @param perClientRules the rules of the stored user, and those that authentication has supplied
     * @param withoutRules what the client may do while no rules are configured
     */
    RulePermissions(
            Supplier<Rules> source,
            ClientIdentity client,
            List<RuleTree> perClientRules,
            WithoutRules withoutRules,
            DenialListener denials,
            boolean endsRefusedPublisher) {
        this.perClientRules = perClientRules;
        this.withoutRules = withoutRules;
        this.source = source;
        this.client = client;
        this.denials = denials;
        this.endsRefusedPublisher = endsRefusedPublisher;
        this.rules = source.get();
        this.own = select(rules);
    }

    private @Nullable ClientRules select(Rules all) {
        return withoutRules != WithoutRules.NOTHING && all == Rules.NOT_CONFIGURED
                ? null
                : all.of(client, perClientRules);
    }

    private @Nullable ClientRules own() {
        Rules now = source.get();
        if (now != rules) {
            rules = now;
            own = select(now);
            published = "";
            received = "";
        }
        return own;
    }

    @Override
    @SuppressWarnings("ReferenceEquality") // an identical string object was already checked
    public boolean mayPublish(String topic, QoS qos, boolean retain) {
        ClientRules current = own();
        int operation = Operation.publish(qos, retain);
        if (current == null || topic == published && operation == publishedAs) {
            return true;
        }
        if (!current.allow(topic, operation)) {
            reportDenial("publish", topic, current.decide(topic, operation));
            return false;
        }
        published = kept(topic);
        publishedAs = operation;
        return true;
    }

    @Override
    public boolean maySubscribe(String filter, QoS qos, boolean shared) {
        ClientRules current = own();
        if (current == null) {
            if (withoutRules.hides(filter)) {
                denials.refused(client, "subscribe", filter, WithoutRules.EVENTS_HIDDEN);
                return false;
            }
            return true;
        }
        Decision decision = current.decideSubscribe(filter, qos, shared);
        if (!decision.allowed()) {
            reportDenial("subscribe", filter, decision);
        }
        return decision.allowed();
    }

    @Override
    public boolean mayReceive(String topic) {
        ClientRules current = own();
        if (current == null) {
            return !withoutRules.hides(topic);
        }
        if (topic.equals(
                received)) { // compared by value, because messages from other nodes have their own string objects
            return true;
        }
        boolean allowed = current.allow(topic, Operation.RECEIVE);
        if (allowed) {
            received = kept(topic);
        }
        return allowed;
    }

    @Override
    public @Nullable String whyNotSubscribe(String topic) {
        ClientRules current = own();
        return current == null
                ? withoutRules.whyHidden(topic)
                : why(current.decideSubscribe(topic, QoS.AT_MOST_ONCE, false));
    }

    @Override
    public @Nullable String whyNotReceive(String topic) {
        ClientRules current = own();
        return current == null ? withoutRules.whyHidden(topic) : why(current.decide(topic, Operation.RECEIVE));
    }

    @Override
    public @Nullable String whyNotPublish(String topic) {
        ClientRules current = own();
        return current == null ? null : why(current.decide(topic, Operation.publish(QoS.AT_LEAST_ONCE, false)));
    }

    /** Performs the check that a connection performs, and names the deciding rule. */
    AccessRules.CheckResult test(boolean publishes, String topic, QoS qos, boolean retain) {
        String filter = publishes ? topic : TopicFilters.plainFilter(topic);
        boolean shared = TopicFilters.isShared(topic);
        boolean allowed = publishes ? mayPublish(topic, qos, retain) : maySubscribe(filter, qos, shared);
        ClientRules current = own();
        if (current == null) {
            return new AccessRules.CheckResult(allowed, allowed ? "" : WithoutRules.EVENTS_HIDDEN);
        }
        Decision decision = publishes
                ? current.decide(topic, Operation.publish(qos, retain))
                : current.decideSubscribe(filter, qos, shared);
        Rule rule = decision.rule();
        return new AccessRules.CheckResult(allowed, rule == null ? "" : rule.describe());
    }

    private static @Nullable String why(Decision decision) {
        Rule rule = decision.rule();
        return decision.allowed() ? null : rule == null ? "" : rule.describe();
    }

    @Override
    public boolean disconnectsOnDeniedPublish() {
        return endsRefusedPublisher;
    }

    @Override
    public boolean connectsWithoutDeniedWill() {
        return source.get().fromMosquittoFile;
    }

    private static String kept(String topic) {
        return topic.length() <= KEPT_TOPIC_CHARACTERS_MAX ? topic : "";
    }

    private void reportDenial(String action, String topic, Decision decision) {
        @Nullable Rule rule = decision.rule();
        denials.refused(client, action, topic, rule == null ? "" : rule.describe());
    }
}
