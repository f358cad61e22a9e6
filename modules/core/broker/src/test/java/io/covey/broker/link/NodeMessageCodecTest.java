package io.covey.broker.link;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.covey.bucket.command.DeduplicationId;
import io.covey.bucket.command.Result;
import io.covey.bucket.loan.LoanGrant;
import io.covey.bucket.model.DeliveryWait;
import io.covey.bucket.model.DropReason;
import io.covey.bucket.model.GroupDeclaration;
import io.covey.connection.ConnectionSnapshot;
import io.covey.control.ControlMessage;
import io.covey.control.NodeLink;
import io.covey.control.NodeMessage;
import io.covey.protocol.ByteReader;
import io.covey.protocol.ByteWriter;
import io.covey.protocol.Message;
import io.covey.protocol.Properties;
import io.covey.protocol.ProtocolVersion;
import io.covey.protocol.QoS;
import io.covey.routing.RoutePage;
import io.covey.routing.RouteRequest;
import io.covey.routing.ShardAddress;
import io.covey.routing.ShardRoute;
import io.covey.routing.Subscription;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.Test;

class NodeMessageCodecTest {
    private static final long NODE = 0x7FEE_DDCC_BBAA_9988L;
    private static final ShardAddress SHARD = new ShardAddress(77, 3);
    private static final Message MESSAGE =
            new Message("a/b", new byte[] {1, 2}, QoS.EXACTLY_ONCE, true, Properties.EMPTY, 5, Message.NEVER);

    private static final List<NodeMessage> EACH_KIND = List.of(
            new ControlMessage.LeaseRequest(NODE, 4, 1_700_000_000_000L, List.of(NODE, 7L)),
            new ControlMessage.LeaseGrant(1, 5, 1_700_000_000_000L, 1_700_000_000_123L),
            new ControlMessage.LeaseRelease(NODE),
            new ControlMessage.RouteBatch(
                    2,
                    6,
                    List.of(new ControlMessage.RouteBatch.PartitionDelta(30, 7, List.of("x/#"), List.of("é", "+"))),
                    List.of(new ControlMessage.RouteBatch.ShardDelta(SHARD, 8, List.of(new ShardRoute("f", 3))))),
            new ControlMessage.RouteConfirm(
                    3,
                    9,
                    true,
                    List.of(
                            new ControlMessage.RouteConfirm.LeaseHolder(NODE, 0),
                            new ControlMessage.RouteConfirm.LeaseHolder(1, 1_999))),
            new ControlMessage.RouteConfirm(3, 10, true, List.of(new ControlMessage.RouteConfirm.LeaseHolder(1, 0)), 2),
            new ControlMessage.RouteConfirm(3, 11, false, null, 2),
            new ControlMessage.RoutePageRequest(NODE, 1, new RouteRequest(-2, 3, true, -4, 5, 6)),
            new ControlMessage.RoutePageResponse(
                    SHARD, 4, -2, new RoutePage(RoutePage.Kind.LISTING, 7, 8, -9, -4, List.of(new ShardRoute("g", 1)))),
            new ControlMessage.RouteDigest(
                    5,
                    List.of(new ControlMessage.RouteDigest.PartitionDigest(3, 11, -12)),
                    List.of(new ControlMessage.RouteDigest.ShardDigest(SHARD, 13, 14)),
                    List.of(15L)),
            new ShardMessage.PublishesReceived(SHARD, 16),
            new ShardMessage.FullQueues(SHARD, List.of("a/#", "b")),
            new ShardMessage.TakeoverRequest(SHARD, "client", 17),
            new ShardMessage.TakeoverResponse("client", 18, 0),
            new ShardMessage.TakeoverResponse("client", 18, 1_700_000_000_000L),
            new ShardMessage.QueueLoaded("client", Long.MAX_VALUE),
            new ShardMessage.Recalled("client", 7, List.of(1L, Long.MAX_VALUE)),
            new ShardMessage.ConnectionQuery(SHARD, 19, "client", 20),
            new ShardMessage.ConnectionReply(21, null),
            new ShardMessage.ConnectionReply(
                    22,
                    new LiveConnection(
                            new ConnectionSnapshot("client", ProtocolVersion.V3_1_1, 23, 24, 25, 26, 27, 28, 29, true),
                            "tcp",
                            "10.0.0.1:30",
                            List.of(new Subscription("a/#", QoS.AT_LEAST_ONCE, true, false, 1, 31)),
                            Map.of(DropReason.EXPIRED, 32L, DropReason.NOT_AUTHORIZED, 33L),
                            34,
                            new LiveConnection.StuckStatus(
                                    true, 35, 36, new DeliveryWait(DeliveryWait.Cause.KEY_LOCKED, "other")))));

    private static byte[] written(List<NodeMessage> messages) {
        ByteWriter out = new ByteWriter(16);
        NodeMessageCodec.begin(NODE, out);
        for (int i = 0; i < messages.size(); i++) {
            NodeMessageCodec.write(i - 1, messages.get(i), out);
        }
        return out.toByteArray();
    }

    @Test
    void aBatchComesBackAsItWasWithTheShardOfEachMessage() {
        List<NodeMessage> read = new ArrayList<>();
        List<ShardAddress> targets = new ArrayList<>();

        NodeMessageCodec.read(new ByteReader(written(EACH_KIND)), (target, message) -> {
            targets.add(target);
            read.add(message);
        });

        assertThat(read).isEqualTo(EACH_KIND);
        assertThat(targets.get(0)).isEqualTo(new ShardAddress(NODE, NodeLink.CONTROL));
        assertThat(targets.get(9)).isEqualTo(new ShardAddress(NODE, 8));
    }

    @Test
    void messagesWithPayloadsComeBackWithTheirContent() {
        Result.Recipient recipient = new Result.Recipient(
                new ShardAddress(NODE, NodeLink.CONTROL), "c", 3, 4, QoS.AT_LEAST_ONCE, true, new int[] {5, 268_435_455
                });
        List<NodeMessage> messages = List.of(
                new ShardMessage.Hints(List.of(new ShardMessage.Hints.Hint(MESSAGE, List.of(recipient, recipient)))),
                new ShardMessage.Publishes(
                        SHARD,
                        9,
                        List.of(
                                new ShardMessage.Publishes.PublishItem("p", MESSAGE, null, null),
                                new ShardMessage.Publishes.PublishItem(
                                        "q", MESSAGE, DeduplicationId.ofClient("q", 2, 5, 3), null),
                                new ShardMessage.Publishes.PublishItem(
                                        "r", MESSAGE, null, new ShardMessage.Publishes.SharedTarget("$share/g/a", 2)))),
                new ShardMessage.NodeStatistics(7, new long[] {3, Long.MAX_VALUE}));
        List<NodeMessage> read = new ArrayList<>();

        NodeMessageCodec.read(new ByteReader(written(messages)), (to, message) -> read.add(message));

        ShardMessage.Hints.Hint hint =
                ((ShardMessage.Hints) read.get(0)).hints().get(0);
        assertThat(hint.recipients()).hasSize(2);
        assertThat(hint.recipients().get(1)).usingRecursiveComparison().isEqualTo(recipient);
        assertThat(hint.message().payload()).containsExactly(1, 2);
        ShardMessage.Publishes publishes = (ShardMessage.Publishes) read.get(1);
        assertThat(publishes.sequence()).isEqualTo(9);
        assertThat(publishes.items().get(0).message().qos()).isEqualTo(QoS.EXACTLY_ONCE);
        assertThat(publishes.items().get(0).origin()).isNull();
        assertThat(publishes.items().get(1).origin()).isEqualTo(DeduplicationId.ofClient("q", 2, 5, 3));
        assertThat(((ShardMessage.NodeStatistics) read.get(2)).values()).containsExactly(3, Long.MAX_VALUE);
        assertThat(publishes.items().get(2).share())
                .isEqualTo(new ShardMessage.Publishes.SharedTarget("$share/g/a", 2));
        assertThat(written(read)).isEqualTo(written(messages));
    }

    @Test
    void leasesAreReadAsTheyWereWritten() {
        List<NodeMessage> loans = List.of(new ShardMessage.Loans(List.of(
                new LoanGrant(
                        SHARD,
                        1,
                        2,
                        5,
                        LoanGrant.BACKLOGGED,
                        List.of(MESSAGE, MESSAGE),
                        new int[] {1_024, 0},
                        null,
                        new GroupDeclaration.Retries(1, 2, 3)),
                new LoanGrant(
                        SHARD,
                        6,
                        7,
                        7,
                        LoanGrant.SPREAD,
                        List.of(),
                        new int[0],
                        DeliveryWait.of(DeliveryWait.Cause.DISK),
                        null))));
        List<NodeMessage> read = new ArrayList<>();

        NodeMessageCodec.read(new ByteReader(written(loans)), (to, message) -> read.add(message));

        assertThat(read).usingRecursiveComparison().isEqualTo(loans);
    }

    @Test
    void anotherFormatIsRefusedByName() {
        byte[] bytes = written(EACH_KIND);
        bytes[0] = 9;

        assertThatThrownBy(() -> NodeMessageCodec.read(new ByteReader(bytes), (target, message) -> {}))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("format 9");
    }

    @Test
    void corruptedBytesEndInAnExceptionAndTakeLittleMemory() {
        long seed = 20_261_121;
        Random random = new Random(seed);
        byte[] bytes = written(EACH_KIND);
        int read = 0;
        for (int round = 0; round < 5_000; round++) {
            byte[] corrupted = bytes.clone();
            corrupted[1 + random.nextInt(corrupted.length - 1)] ^= (byte) (1 << random.nextInt(8));
            try {
                NodeMessageCodec.read(new ByteReader(corrupted), (target, message) -> {});
                read++;
            } catch (IllegalArgumentException | IllegalStateException | IndexOutOfBoundsException expected) {
                assertThat(expected.getMessage()).as("seed " + seed).isNotNull();
            }
        }
        assertThat(read).as("some flips change values only, seed " + seed).isBetween(1, 4_999);
    }

    @Test
    void theVersionOfAWillComesBack() {
        ShardAddress shard = new ShardAddress(1, 0);
        ByteWriter out = new ByteWriter(64);
        NodeMessageCodec.begin(1, out);
        NodeMessageCodec.write(
                0,
                new ShardMessage.Publishes(
                        shard, 1, List.of(new ShardMessage.Publishes.PublishItem("p", MESSAGE, null, null, 301))),
                out);
        List<ShardMessage.Publishes.PublishItem> read = new ArrayList<>();

        NodeMessageCodec.read(
                new ByteReader(out.toByteArray()),
                (target, message) -> read.addAll(((ShardMessage.Publishes) message).items()));

        assertThat(read)
                .extracting(ShardMessage.Publishes.PublishItem::willVersion)
                .containsExactly(301L);
    }
}
