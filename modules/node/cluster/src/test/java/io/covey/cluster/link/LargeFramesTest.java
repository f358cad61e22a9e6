package io.covey.cluster.link;

import static org.assertj.core.api.Assertions.assertThat;

import io.covey.broker.link.ShardMessage;
import io.covey.cluster.ClusterSettings;
import io.covey.cluster.ClusterSettings.Secret;
import io.covey.cluster.TestMember;
import io.covey.control.ControlMessage;
import io.covey.control.NodeLink;
import io.covey.control.NodeMessage;
import io.covey.grid.MemberEncryption.Mode;
import io.covey.protocol.Message;
import io.covey.protocol.Properties;
import io.covey.protocol.QoS;
import io.covey.routing.ShardAddress;
import io.vertx.core.internal.VertxInternal;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Sends frames with and without large payloads between real nodes. The two kinds use different codecs. */
@Timeout(180)
@Tag("slow")
class LargeFramesTest {
    private static final Secret SECRET = new Secret("the right secret, long enough for encryption", true, null);
    private static final int[] SIZES = {10, Message.LARGE_PAYLOAD_BYTES, Message.LARGE_PAYLOAD_BYTES - 1, 900_000, 0};

    enum Security {
        NONE,
        MAC,
        TLS;

        ClusterSettings apply(ClusterSettings settings) {
            return switch (this) {
                case NONE -> settings;
                case MAC -> settings.withSecret(SECRET);
                case TLS -> settings.withSecret(SECRET).withEncryption(Mode.REQUIRED);
            };
        }
    }

    @ParameterizedTest
    @EnumSource
    void payloadsOfAllSizesArriveIntactAndInOrder(Security security) {
        List<TestMember> members = TestMember.startAll(
                TestMember.settings(2, 2, 1).stream().map(security::apply).toList());
        try {
            TestMember from = members.get(0);
            TestMember to = members.get(1);
            to.await(() -> {
                // Messages are dropped until the connection is established.
                from.node.link().send(to.shard(), new ShardMessage.TakeoverResponse("probe", 1, 0));
                return to.received.stream().anyMatch(each -> each.message() instanceof ShardMessage.TakeoverResponse);
            });
            Random random = new Random(1);
            List<byte[]> sent = new ArrayList<>();

            for (int round = 0; round < 5; round++) {
                for (int size : SIZES) {
                    byte[] payload = new byte[size];
                    random.nextBytes(payload);
                    sent.add(payload);
                    from.node.link().send(to.shard(), hint(payload));
                    if (round == 0) { // one frame per message; later rounds share frames
                        to.await(() -> payloadsAt(to).size() == sent.size());
                    }
                }
            }

            to.await(() -> payloadsAt(to).size() == sent.size());
            assertThat(payloadsAt(to)).containsExactlyElementsOf(sent);
        } finally {
            members.forEach(TestMember::close);
        }
    }

    @Test
    void aLeaseRenewalOvertakesQueuedData() {
        List<TestMember> members = TestMember.startAll(TestMember.settings(2, 2, 1));
        CompletableFuture<Boolean> released = new CompletableFuture<>();
        try {
            TestMember from = members.get(0);
            TestMember to = members.get(1);
            to.await(() -> {
                from.node.link().send(to.shard(), new ShardMessage.TakeoverResponse("probe", 1, 0));
                return !to.received.isEmpty();
            });
            for (var loop : ((VertxInternal) from.node.vertx()).nettyEventLoopGroup()) {
                CompletableFuture<Boolean> blocked = new CompletableFuture<>();
                loop.execute(() -> {
                    blocked.complete(true);
                    released.join();
                });
                blocked.join();
            }
            for (int i = 0; i < 2_000; i++) { // more than the link buffers
                from.node.link().send(to.shard(), hint(new byte[10_000]));
            }
            NodeMessage renewal = new ControlMessage.LeaseRequest(from.incarnation, 1, 1, List.of());

            from.node.link().send(new ShardAddress(to.incarnation, NodeLink.CONTROL), renewal);

            to.await(() -> to.received.stream().anyMatch(each -> each.message().equals(renewal)));
            assertThat(payloadsAt(to)).isEmpty();
        } finally {
            released.complete(true);
            members.forEach(TestMember::close);
        }
    }

    private static NodeMessage hint(byte[] payload) {
        Message message = new Message("t", payload, QoS.AT_LEAST_ONCE, false, Properties.EMPTY, 0, Message.NEVER);
        return new ShardMessage.Hints(List.of(new ShardMessage.Hints.Hint(message, List.of())));
    }

    private static List<byte[]> payloadsAt(TestMember member) {
        List<byte[]> payloads = new ArrayList<>();
        for (TestMember.Received each : member.received) {
            if (each.message() instanceof ShardMessage.Hints hints) {
                hints.hints().forEach(hint -> payloads.add(hint.message().payload()));
            }
        }
        return payloads;
    }
}
