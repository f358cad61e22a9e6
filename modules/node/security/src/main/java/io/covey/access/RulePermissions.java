package io.covey.access;

import io.covey.access.ClientRules.Decision;
import io.covey.connection.spi.DenialPolicy;
import io.covey.connection.spi.Permissions;
import io.covey.protocol.QoS;
import io.covey.protocol.topic.Namespace;
import io.covey.protocol.topic.TopicFilters;
import io.covey.routing.ReadScope;
import java.util.List;
import java.util.Objects;
import java.util.function.Function;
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

    /** The fingerprint of an unrestricted client that may not receive client events. */
    private static final long EVENTS_HIDDEN = 2;

    private final Supplier<Rules> source;
    private final ClientIdentity client;
    private final DenialListener denials;
    private final DenialPolicy denialPolicy;
    private final List<RuleTree> perClientRules;
    private final Function<ClientIdentity, Fallback> fallback;
    private Rules rules;

    /** Null while the client is unrestricted. */
    private @Nullable ClientRules own;

    private String published = "";
    private int publishedAs;
    private String received = "";
    private String consumed = "";

    /** What applies to a client without any rules. */
    enum Fallback {
        UNRESTRICTED,
        /** Every operation is denied. */
        DENIED,
        /** Every operation is denied, and the client may not stay connected. */
        DISCONNECTED
    }

    /**
     * @param source supplies the active rules
     * @param perClientRules the rules of the stored user, and those that authentication has supplied
     * @param fallback returns what currently applies to the client if it has no rules, and none are configured
     */
    RulePermissions(
            Supplier<Rules> source,
            ClientIdentity client,
            List<RuleTree> perClientRules,
            Function<ClientIdentity, Fallback> fallback,
            DenialListener denials,
            DenialPolicy denialPolicy) {
        this.perClientRules = perClientRules;
        this.fallback = fallback;
        this.source = source;
        this.client = client;
        this.denials = denials;
        this.denialPolicy = denialPolicy;
        this.rules = source.get();
        this.own = select(rules);
    }

    private @Nullable ClientRules select(Rules all) {
        return isWithoutRules(all) && fallback.apply(client) == Fallback.UNRESTRICTED
                ? null
                : all.of(client, perClientRules);
    }

    /** Returns whether an unrestricted client is denied a topic or filter. */
    private boolean hides(String topic) {
        return rules.unconfigured != null && rules.unconfigured.hides(topic);
    }

    private @Nullable String whyHidden(String topic) {
        return hides(topic) ? WithoutRules.EVENTS_HIDDEN : null;
    }

    /**
     * Returns whether no rule applies to the client any more, so that it is about to be disconnected. It keeps its
     * permissions until then, because denying it everything could drop its queued messages.
     */
    private boolean awaitsDisconnect(Rules now) {
        return isWithoutRules(now) && fallback.apply(client) == Fallback.DISCONNECTED;
    }

    private boolean isWithoutRules(Rules all) {
        return all.unconfigured != null && perClientRules.isEmpty();
    }

    private @Nullable ClientRules own() {
        // The fallback reads the source too, so its result is valid only if the source is unchanged afterwards.
        for (Rules now = source.get(); now != rules && !awaitsDisconnect(now); now = source.get()) {
            rules = now;
            own = select(now);
            publishedAs = -Math.abs(publishedAs); // matches no operation, and a preview can still read it
            received = "";
            consumed = "";
        }
        return own;
    }

    @Override
    @SuppressWarnings("ReferenceEquality") // an identical string object was already checked
    public boolean mayPublish(String topic, QoS qos, boolean retain) {
        ClientRules current = own();
        int operation = Operation.publish(qos, retain);
        if (topic == published && operation == publishedAs) {
            return true;
        }
        if (current != null && !current.allow(topic, operation)) {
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
            if (hides(filter)) {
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
            return !hides(topic);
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
    public long fingerprint() {
        ClientRules current = own();
        if (current != null) {
            return current.fingerprint();
        }
        return rules.unconfigured == null || rules.unconfigured.seesEvents()
                ? Permissions.ALL.fingerprint()
                : EVENTS_HIDDEN;
    }

    @Override
    public ReadScope readScope(String filter) {
        ClientRules current = own();
        return current == null ? ReadScope.ALL : current.readScope(filter);
    }

    @Override
    public boolean dependsOnClientId() {
        RuleTree supplied = supplied();
        return source.get().dependOnClientId
                || perClientRules.stream().anyMatch(RuleTree::dependsOnClientId)
                || (supplied != null && supplied.hasLevel(client.clientId())); // a service fills in the id itself
    }

    @Override
    public void reportWithheld(String topic) {
        denials.refused(client, "receive", topic, Objects.requireNonNullElse(whyNotReceive(topic), ""));
    }

    @Override
    public boolean mayJoin(String group, QoS qos) {
        Rule rule = groupRule(group, Operation.subscribe(qos));
        boolean denied = rule != null && !rule.allow();
        if (rule != null && denied) {
            denials.refused(client, "subscribe", group, rule.describe());
        }
        return !denied;
    }

    @Override
    public boolean mayJoinForeign(String group, QoS qos) {
        Rule rule = groupRule(group, Operation.subscribe(qos));
        return own() == null || (rule != null && rule.allow());
    }

    @Override
    public boolean mayConsume(String group) {
        if (own() == null || group.equals(consumed)) {
            return true;
        }
        Rule rule = groupRule(group, Operation.RECEIVE);
        boolean allowed = rule == null || rule.allow();
        if (allowed) {
            consumed = group;
        }
        return allowed;
    }

    private @Nullable Rule groupRule(String group, int operation) {
        ClientRules current = own();
        return current == null ? null : current.groupRule(group, operation);
    }

    @Override
    public void reportForeignGroup(String group) {
        denials.refused(
                client,
                "subscribe",
                group,
                "none, and the group is declared or belongs to another user; "
                        + AclSyntax.adviceForGroup(
                                rules.listing, client.userName(), client.clientId(), Namespace.shareName(group)));
    }

    @Override
    public @Nullable String whyNotSubscribe(String topic) {
        ClientRules current = own();
        return current == null ? whyHidden(topic) : why(current.decideSubscribe(topic, QoS.AT_MOST_ONCE, false));
    }

    @Override
    public @Nullable String whyNotReceive(String topic) {
        ClientRules current = own();
        return current == null ? whyHidden(topic) : why(current.decide(topic, Operation.RECEIVE));
    }

    @Override
    public @Nullable String whyNotPublish(String topic) {
        ClientRules current = own();
        return current == null ? null : why(current.decide(topic, Operation.publish(QoS.AT_LEAST_ONCE, false)));
    }

    /** Returns the rules that authentication or a service has supplied, or null. */
    @Nullable
    RuleTree supplied() {
        int stored = client.attributes().containsKey(ClientIdentity.RULES) ? 1 : 0;
        return perClientRules.size() > stored ? perClientRules.get(stored) : null;
    }

    /** Returns the topic of the client's last allowed publish if other permissions would deny that publish, or else null. */
    @Nullable
    String lastPublishDeniedBy(Permissions other) {
        int bit = Integer.numberOfTrailingZeros(Math.abs(publishedAs));
        return published.isEmpty() || other.mayPublish(published, QoS.of(bit / 2), bit % 2 == 1) ? null : published;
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
        Rule ofGroup = allowed && !publishes && shared ? current.groupRule(topic, Operation.subscribe(qos)) : null;
        if (ofGroup != null) {
            return new AccessRules.CheckResult(ofGroup.allow(), ofGroup.describe());
        }
        Rule rule = decision.rule();
        return new AccessRules.CheckResult(allowed, rule == null ? "" : rule.describe());
    }

    private static @Nullable String why(Decision decision) {
        Rule rule = decision.rule();
        return decision.allowed() ? null : rule == null ? "" : rule.describe();
    }

    @Override
    public DenialPolicy denialPolicy() {
        return denialPolicy;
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
