package io.covey.connection.spi;

import io.covey.protocol.QoS;
import io.covey.protocol.topic.Namespace;
import io.covey.protocol.topic.TopicFilters;
import io.covey.routing.ReadScope;
import org.jspecify.annotations.Nullable;

/**
 * Confines a client to its {@link Namespace}, whatever its ACL allows, and lets the ACL decide about the local form of
 * each topic [tenant isolation]. Publishes and subscriptions have the topics that the client has sent, and all other
 * checks the scoped ones. Confined to the client's connection.
 */
public final class IsolatedPermissions implements Permissions {
    /** A connection does not keep a longer topic just to save its conversion. */
    public static final int CACHED_CHARS_MAX = 256;

    private final Permissions acl;
    private final Namespace namespace;

    // The previous topic that a tenant's client has received.
    private String scopedTopic = "";
    private String localTopic = "";

    // The previous group that was authorized. The subscription holds the scoped form anyway.
    private String scopedGroup = "";
    private String localGroup = "";

    /** Applies an ACL within a namespace. */
    public IsolatedPermissions(Permissions acl, Namespace namespace) {
        this.acl = acl;
        this.namespace = namespace;
    }

    /** Returns permissions that enforce their namespace. The broker's own clients stay unrestricted. */
    public static Permissions of(Permissions granted) {
        return granted == Permissions.ALL || granted instanceof IsolatedPermissions
                ? granted
                : new IsolatedPermissions(granted, Namespace.GLOBAL);
    }

    @Override
    public Namespace namespace() {
        return namespace;
    }

    private boolean crossesTenants() {
        return namespace.equals(Namespace.ALL);
    }

    @Override
    public boolean mayPublish(String topic, QoS qos, boolean retain) {
        return Namespace.isScoped(topic)
                ? crossesTenants() && acl.mayPublish(Namespace.local(topic), qos, retain)
                : acl.mayPublish(topic, qos, retain);
    }

    @Override
    public boolean maySubscribe(String filter, QoS qos, boolean shared) {
        if (!Namespace.isScoped(filter)) {
            return acl.maySubscribe(filter, qos, shared);
        }
        String local = Namespace.local(filter);
        return crossesTenants() && !local.isEmpty() && acl.maySubscribe(local, qos, shared);
    }

    @Override
    public boolean mayReceive(String topic) {
        if (topic.equals(scopedTopic)) {
            return acl.mayReceive(localTopic);
        }
        if (!contains(topic)) {
            return false;
        }
        String local = Namespace.local(topic);
        if (namespace.isTenant() && topic.length() <= CACHED_CHARS_MAX) {
            scopedTopic = topic;
            localTopic = local;
        }
        return acl.mayReceive(local);
    }

    @Override
    public boolean mayJoin(String group, QoS qos) {
        return acl.mayJoin(localGroup(group), qos);
    }

    @Override
    public boolean mayJoinForeign(String group, QoS qos) {
        return acl.mayJoinForeign(localGroup(group), qos);
    }

    @Override
    public boolean mayConsume(String group) {
        return acl.mayConsume(localGroup(group));
    }

    @Override
    public void reportForeignGroup(String group) {
        acl.reportForeignGroup(localGroup(group));
    }

    /** A backend's group has a Share Name of its own and a scoped filter, such as {@code $share/g/$tenants/+/a}. */
    private String localGroup(String group) {
        if (namespace.equals(Namespace.GLOBAL)) {
            return group;
        }
        if (!group.equals(scopedGroup)) {
            scopedGroup = group;
            localGroup =
                    "$share/" + Namespace.shareName(group) + "/" + Namespace.local(TopicFilters.plainFilter(group));
        }
        return localGroup;
    }

    private boolean contains(String topic) {
        return namespace.isTenant() ? namespace.owns(topic) : !Namespace.isScoped(topic) || crossesTenants();
    }

    private String outside() {
        return namespace.isTenant()
                ? "the topic is outside the tenant " + namespace.tenant()
                : "only the users in tenancy.backends may use the topics of tenants";
    }

    @Override
    public @Nullable String whyNotSubscribe(String topic) {
        return contains(topic) ? acl.whyNotSubscribe(Namespace.local(topic)) : outside();
    }

    @Override
    public @Nullable String whyNotReceive(String topic) {
        return contains(topic) ? acl.whyNotReceive(Namespace.local(topic)) : outside();
    }

    @Override
    public @Nullable String whyNotPublish(String topic) {
        return contains(topic) ? acl.whyNotPublish(Namespace.local(topic)) : outside();
    }

    @Override
    public long fingerprint() {
        return acl.fingerprint();
    }

    @Override
    public ReadScope readScope(String filter) {
        String local = Namespace.local(filter);
        // A backend's $tenants$/+/# matches local topics that start with $, which the local filter does not.
        return Namespace.isSystem(filter) && !local.startsWith("$") ? ReadScope.ALL : acl.readScope(local);
    }

    @Override
    public boolean dependsOnClientId() {
        return acl.dependsOnClientId();
    }

    @Override
    public void reportWithheld(String topic) {
        acl.reportWithheld(Namespace.local(topic));
    }

    @Override
    public DenialPolicy denialPolicy() {
        return acl.denialPolicy();
    }

    @Override
    public boolean connectsWithoutDeniedWill() {
        return acl.connectsWithoutDeniedWill();
    }
}
