package io.covey.grid;

import com.hazelcast.cluster.Address;
import com.hazelcast.config.Config;
import com.hazelcast.core.HazelcastInstance;
import com.hazelcast.instance.EndpointQualifier;
import com.hazelcast.instance.impl.DefaultNodeContext;
import com.hazelcast.instance.impl.DefaultNodeExtension;
import com.hazelcast.instance.impl.HazelcastInstanceFactory;
import com.hazelcast.instance.impl.Node;
import com.hazelcast.instance.impl.NodeExtension;
import com.hazelcast.internal.cluster.Joiner;
import com.hazelcast.internal.cluster.impl.DiscoveryJoiner;
import com.hazelcast.internal.cluster.impl.JoinMessage;
import com.hazelcast.internal.cluster.impl.JoinRequest;
import com.hazelcast.internal.hotrestart.InternalHotRestartService;
import com.hazelcast.internal.networking.ChannelInitializer;
import com.hazelcast.internal.networking.InboundHandler;
import com.hazelcast.internal.networking.OutboundHandler;
import com.hazelcast.internal.nio.Packet;
import com.hazelcast.internal.serialization.InternalSerializationService;
import com.hazelcast.internal.server.ServerConnection;
import com.hazelcast.internal.server.ServerContext;
import com.hazelcast.internal.server.tcp.TcpServerConnection;
import com.hazelcast.version.Version;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.logging.Level;
import org.jspecify.annotations.Nullable;

/**
 * Starts members whose connections go through a {@link ProtocolNegotiation} and a {@link MemberAuthenticator}, and whose
 * data is checked by a {@link ClassAllowList}. The open-source edition of Hazelcast has no TLS, and admits any member
 * that knows the cluster's name.
 */
public final class SecureMemberFactory {
    private SecureMemberFactory() {}

    /** Decides on the oldest member whether another member may join. */
    public interface JoinCheck {
        /** Returns to admit the member, or throws an exception whose message the member receives as the reason. */
        void admit(Address address, Map<String, String> attributes);
    }

    /**
     * Starts a member.
     *
     * @param secret the cluster secret, or null for none
     * @param refused counts the members that this member rejects
     * @throws IllegalStateException with the reason, if the member cannot start or the cluster rejects it
     */
    public static HazelcastInstance start(
            Config config,
            @Nullable ClusterSecret secret,
            MemberEncryption encryption,
            RefusedMembers refused,
            JoinCheck check) {
        JoinRefusal refusal = new JoinRefusal();
        try {
            HazelcastInstance started = HazelcastInstanceFactory.newHazelcastInstance(
                    config, config.getInstanceName(), new DefaultNodeContext() {
                        @Override
                        public NodeExtension createNodeExtension(Node node) {
                            node.getLoggingService().addLogListener(Level.SEVERE, refusal);
                            return new Extension(node, secret, encryption, refused, check);
                        }

                        @Override
                        public Joiner createJoiner(Node node) {
                            Joiner configured = super.createJoiner(node);
                            return configured instanceof DiscoveryJoiner ? new ReachableJoiner(node) : configured;
                        }
                    });
            GridMember.of(started).cancelManagementPolling();
            return started;
        } catch (IllegalStateException failure) {
            throw refusal.explain(failure);
        }
    }

    /** Returns the fence of a member that this class has started. */
    static MemberFence fenceOf(Node node) {
        return ((Extension) node.getNodeExtension()).fence;
    }

    private static final class Extension extends DefaultNodeExtension {
        private final MemberFence fence;
        private final @Nullable ClusterSecret secret;
        private final MemberEncryption encryption;
        private final JoinRefusalLog refusals;
        private final ClassAllowList allowed;
        private final JoinCheck check;

        Extension(
                Node node,
                @Nullable ClusterSecret secret,
                MemberEncryption encryption,
                RefusedMembers refused,
                JoinCheck check) {
            super(node);
            this.check = check;
            this.fence = new MemberFence(node);
            this.secret = secret;
            this.encryption = encryption;
            this.refusals = new JoinRefusalLog(node.getLogger(MemberAuthenticator.class), refused);
            this.allowed = new ClassAllowList(name -> refusals.forbiddenClass(name, secret != null));
        }

        @Override
        public InternalSerializationService createSerializationService() {
            return RestrictedSerialization.create(node, allowed, /* compatibility= */ false);
        }

        @Override
        public InternalSerializationService createCompatibilitySerializationService() {
            return RestrictedSerialization.create(node, allowed, /* compatibility= */ true);
        }

        /**
         * Hooks into the hot restart service, which Hazelcast notifies when a member is removed from the partition
         * table.
         */
        @Override
        public InternalHotRestartService getInternalHotRestartService() {
            return new FastLeaderFailover(node);
        }

        @Override
        public void validateJoinRequest(JoinMessage request) {
            Version cluster = node.getClusterService().getClusterVersion();
            if (!request.getMemberVersion().asVersion().equals(cluster)) {
                throw JoinRefusal.otherVersion(request.getMemberVersion(), cluster);
            }
            super.validateJoinRequest(request);
            if (request instanceof JoinRequest joining) {
                check.admit(joining.getAddress(), joining.getAttributes());
            }
        }

        @Override
        public Function<EndpointQualifier, ChannelInitializer> createChannelInitializerFn(ServerContext context) {
            // The member endpoint is the only one that Covey opens.
            return endpoint -> channel -> ProtocolNegotiation.start(channel, context, encryption, refusals);
        }

        @Override
        @SuppressWarnings("rawtypes") // the overridden method uses raw types
        public InboundHandler[] createInboundHandlers(
                EndpointQualifier qualifier, ServerConnection connection, ServerContext context) {
            boolean hasAccepted = connection instanceof TcpServerConnection tcp && tcp.isAcceptorSide();
            Consumer<Packet> dispatcher = node.getNodeEngine().getPacketDispatcher();
            return new InboundHandler[] {
                new MemberAuthenticator(
                        connection, hasAccepted, packet -> fence.accept(packet, dispatcher), context, secret, refusals)
            };
        }

        @Override
        @SuppressWarnings("rawtypes") // the overridden method uses raw types
        public OutboundHandler[] createOutboundHandlers(
                EndpointQualifier qualifier, ServerConnection connection, ServerContext context) {
            return new OutboundHandler[] {new MemberEncoder()};
        }
    }
}
