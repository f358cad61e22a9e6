package io.covey.testkit.cluster;

import io.covey.connection.spi.IsolatedPermissions;
import io.covey.connection.spi.Permissions;
import io.covey.protocol.QoS;
import io.covey.protocol.packet.Connect;
import io.covey.protocol.topic.Namespace;
import io.covey.routing.ReadScope;
import io.covey.testkit.check.History;
import io.covey.testkit.client.SimulatedTenants;
import java.util.List;

/** Allows everything, except that a client does not receive what the run has revoked: all topics, or some. */
record RevocablePermissions(History history, String clientId) implements Permissions {
    @Override
    public boolean mayPublish(String topic, QoS qos, boolean retain) {
        return true;
    }

    @Override
    public boolean maySubscribe(String filter, QoS qos, boolean shared) {
        return true;
    }

    @Override
    public boolean mayReceive(String topic) {
        return history.mayRead(clientId) && history.acl().allows(clientId, topic);
    }

    @Override
    public long fingerprint() {
        return history.acl().fingerprint(clientId);
    }

    /** Excludes a topic that nobody publishes to and that changes with the ACL, so that scopes are partial and grow. */
    @Override
    public ReadScope readScope(String filter) {
        return ReadScope.of(List.of(new ReadScope.Grant(filter, List.of("unpublished/" + fingerprint()))));
    }

    /** Without a rule, each SUBSCRIBE checks the group's owner first. All simulated clients are the same user. */
    @Override
    public boolean mayJoinForeign(String group, QoS qos) {
        return false;
    }

    /**
     * Returns a client's permissions. Only some clients get an ACL, so that the path without one is covered too.
     */
    static Permissions of(History history, Connect connect) {
        String clientId = connect.clientId();
        if (connect.userName() != null) {
            return new IsolatedPermissions(
                    ALL,
                    connect.userName().equals(SimulatedTenants.BACKEND)
                            ? Namespace.ALL
                            : Namespace.of(connect.userName()));
        }
        return history.isGroupMember(clientId) || history.acl().appliesTo(clientId)
                ? new RevocablePermissions(history, clientId)
                : ALL;
    }
}
