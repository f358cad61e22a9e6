package io.covey.broker.link;

import io.covey.bucket.command.DeduplicationId;
import io.covey.bucket.command.Result;
import io.covey.bucket.loan.LoanGrant;
import io.covey.bucket.share.Shortage;
import io.covey.control.ControlMessage;
import io.covey.control.NodeLink;
import io.covey.control.NodeMessage;
import io.covey.protocol.ByteReader;
import io.covey.protocol.ByteWriter;
import io.covey.protocol.ListCodec;
import io.covey.protocol.Message;
import io.covey.protocol.QoS;
import io.covey.routing.RoutePage;
import io.covey.routing.RouteRequest;
import io.covey.routing.ShardAddress;
import io.covey.routing.ShardRoute;
import java.util.List;
import java.util.stream.LongStream;

/**
 * Encodes the messages between nodes. A frame has the format version and the receiver's incarnation, followed by any
 * number of messages, each with its target shard.
 */
public final class NodeMessageCodec {
    /** The format version that this release writes and reads. */
    static final int FORMAT = 2;

    // The flags of a PublishItem.
    private static final int WITH_SHARE = 1;
    private static final int WITH_WILL_VERSION = 2;

    private NodeMessageCodec() {}

    /** Message types. The ordinal is the wire value, so only append to this list. */
    private enum Kind {
        LEASE_REQUEST,
        LEASE_GRANT,
        ROUTE_BATCH,
        RETIRED_3,
        RETIRED_4,
        RETIRED_5,
        ROUTE_DIGEST,
        HINTS,
        PUBLISHES,
        PUBLISHES_RECEIVED,
        KICK,
        KICKED,
        CONNECTION_QUERY,
        CONNECTION_ANSWER,
        FIGURES,
        LEASE_RETURNED,
        QUESTION,
        REPLY,
        QUEUE_LOADED,
        LOANS,
        ROUTE_PAGE_REQUEST,
        ROUTE_PAGE_RESPONSE,
        TENANT_LOADS,
        ROUTE_CONFIRM,
        FULL_QUEUES,
        SHORTAGES,
        RECALLED;

        private static final Kind[] VALUES = values();

        private static Kind of(int number) {
            if (number >= VALUES.length) {
                throw new IllegalArgumentException("unknown node message type " + number);
            }
            return VALUES[number];
        }
    }

    /** Receives each message of a batch. */
    public interface Sink {
        /** Receives a message and its target shard. */
        void message(ShardAddress target, NodeMessage message);
    }

    /** Begins a batch of messages to one node. */
    public static void begin(long node, ByteWriter out) {
        out.u8(FORMAT).i64(node);
    }

    /** Adds a message for a shard of that node, or for its control ({@link NodeLink#CONTROL}). */
    public static void write(int shard, NodeMessage message, ByteWriter out) {
        out.varInt(shard - NodeLink.CONTROL);
        if (message instanceof ShardMessage.Hints hints) {
            kind(Kind.HINTS, out);
            ListCodec.write(hints.hints(), NodeMessageCodec::writeHint, out);
        } else if (message instanceof ShardMessage.Publishes publishes) {
            publishes.from().write(kind(Kind.PUBLISHES, out));
            out.varLong(publishes.sequence());
            ListCodec.write(publishes.items(), NodeMessageCodec::writeItem, out);
        } else if (message instanceof ShardMessage.Loans loans) {
            ListCodec.write(loans.grants(), LoanGrant::write, kind(Kind.LOANS, out));
        } else if (message instanceof ShardMessage.QueueLoaded loaded) {
            kind(Kind.QUEUE_LOADED, out).string(loaded.clientId()).varLong(loaded.epoch());
        } else if (message instanceof ShardMessage.Recalled recalled) {
            kind(Kind.RECALLED, out).string(recalled.clientId()).varLong(recalled.epoch());
            ListCodec.write(recalled.sequences(), ByteWriter::varLong, out);
        } else if (message instanceof ShardMessage.PublishesReceived received) {
            received.from().write(kind(Kind.PUBLISHES_RECEIVED, out));
            out.varLong(received.sequence());
        } else if (message instanceof ShardMessage.FullQueues full) {
            full.from().write(kind(Kind.FULL_QUEUES, out));
            ListCodec.write(full.filters(), ByteWriter::string, out);
        } else if (message instanceof ShardMessage.TakeoverRequest kick) {
            kick.replyTo().write(kind(Kind.KICK, out));
            out.string(kick.clientId()).varLong(kick.epoch());
        } else if (message instanceof ShardMessage.TakeoverResponse kicked) {
            kind(Kind.KICKED, out)
                    .string(kicked.clientId())
                    .varLong(kicked.epoch())
                    .varLong(kicked.clusterMillis());
        } else if (message instanceof ShardMessage.ConnectionQuery query) {
            query.replyTo().write(kind(Kind.CONNECTION_QUERY, out));
            out.varLong(query.number()).string(query.clientId()).varLong(query.epoch());
        } else if (message instanceof ShardMessage.ConnectionReply answer) {
            writeAnswer(kind(Kind.CONNECTION_ANSWER, out), answer);
        } else if (message instanceof ShardMessage.RpcRequest question) {
            question.replyTo().write(kind(Kind.QUESTION, out));
            out.varLong(question.number()).blob(question.text());
        } else if (message instanceof ShardMessage.RpcResponse reply) {
            kind(Kind.REPLY, out).varLong(reply.number()).i64(reply.from()).blob(reply.text());
        } else if (message instanceof ShardMessage.NodeShortages report) {
            ListCodec.write(
                    report.shortages(),
                    Shortage::write,
                    kind(Kind.SHORTAGES, out).i64(report.from()));
        } else if (message instanceof ShardMessage.TenantLoads report) {
            ListCodec.write(
                    report.loads(),
                    TenantLoad::write,
                    kind(Kind.TENANT_LOADS, out).i64(report.from()));
        } else if (message instanceof ShardMessage.NodeStatistics statistics) {
            kind(Kind.FIGURES, out).i64(statistics.from());
            ListCodec.write(LongStream.of(statistics.values()).boxed().toList(), ByteWriter::varLong, out);
        } else {
            writeForCore(message, out);
        }
    }

    /** Returns the large payloads that a message carries. Allocates nothing if there are none. */
    public static List<byte[]> largePayloads(NodeMessage message) {
        List<byte[]> found = List.of();
        if (message instanceof ShardMessage.Hints hints) {
            for (int i = 0; i < hints.hints().size(); i++) {
                found = hints.hints().get(i).message().addIfLarge(found);
            }
        } else if (message instanceof ShardMessage.Publishes publishes) {
            for (int i = 0; i < publishes.items().size(); i++) {
                found = publishes.items().get(i).message().addIfLarge(found);
            }
        }
        return found;
    }

    private static void writeBacked(ByteWriter out, ControlMessage.RouteConfirm.LeaseHolder backed) {
        out.i64(backed.node()).varInt(backed.endedMillisAgo());
    }

    private static ControlMessage.RouteConfirm.LeaseHolder readBacked(ByteReader in) {
        return new ControlMessage.RouteConfirm.LeaseHolder(in.i64(), in.varInt());
    }

    private static void writeConfirm(ControlMessage.RouteConfirm confirm, ByteWriter out) {
        List<ControlMessage.RouteConfirm.LeaseHolder> holders = confirm.leaseHolders();
        kind(Kind.ROUTE_CONFIRM, out)
                .i64(confirm.from())
                .varLong(confirm.number())
                .bool(confirm.witness())
                .bool(holders != null);
        if (holders != null) {
            ListCodec.write(holders, NodeMessageCodec::writeBacked, out);
        }
        out.varLong(confirm.listVersion());
    }

    private static void writeForCore(NodeMessage message, ByteWriter out) {
        if (message instanceof ControlMessage.LeaseRequest request) {
            kind(Kind.LEASE_REQUEST, out)
                    .i64(request.from())
                    .varLong(request.round())
                    .varLong(request.term());
            ListCodec.write(request.members(), ByteWriter::i64, out);
        } else if (message instanceof ControlMessage.LeaseGrant grant) {
            kind(Kind.LEASE_GRANT, out)
                    .i64(grant.from())
                    .varLong(grant.round())
                    .varLong(grant.seenTerm())
                    .i64(grant.clusterMillis());
        } else if (message instanceof ControlMessage.LeaseRelease returned) {
            kind(Kind.LEASE_RETURNED, out).i64(returned.from());
        } else if (message instanceof ControlMessage.RouteBatch batch) {
            kind(Kind.ROUTE_BATCH, out).i64(batch.from()).varLong(batch.number());
            ListCodec.write(batch.partitions(), NodeMessageCodec::writePartitionDelta, out);
            ListCodec.write(batch.shards(), NodeMessageCodec::writeShardDelta, out);
        } else if (message instanceof ControlMessage.RouteConfirm confirm) {
            writeConfirm(confirm, out);
        } else if (message instanceof ControlMessage.RoutePageRequest request) {
            request.request()
                    .write(kind(Kind.ROUTE_PAGE_REQUEST, out)
                            .i64(request.from())
                            .varInt(request.shard()));
        } else if (message instanceof ControlMessage.RoutePageResponse response) {
            response.shard().write(kind(Kind.ROUTE_PAGE_RESPONSE, out));
            response.page().write(out.varInt(response.shards()).i64(response.request()));
        } else if (message instanceof ControlMessage.RouteDigest digest) {
            kind(Kind.ROUTE_DIGEST, out).i64(digest.from());
            ListCodec.write(digest.partitions(), NodeMessageCodec::writePartitionDigest, out);
            ListCodec.write(digest.shards(), NodeMessageCodec::writeShardDigest, out);
            ListCodec.write(digest.departed(), ByteWriter::i64, out);
        } else {
            throw new IllegalArgumentException("no encoding for node message " + message);
        }
    }

    /**
     * Decodes a whole batch.
     *
     * @throws IllegalArgumentException if another release wrote it in an unknown format
     */
    public static void read(ByteReader in, Sink sink) {
        int format = in.u8();
        if (format != FORMAT) {
            throw new IllegalArgumentException(
                    "unsupported node message format " + format + ", this release supports " + FORMAT);
        }
        long node = in.i64();
        while (in.remaining() > 0) {
            ShardAddress target = new ShardAddress(node, in.varInt() + NodeLink.CONTROL);
            sink.message(target, readMessage(in, target));
        }
    }

    private static NodeMessage readMessage(ByteReader in, ShardAddress target) {
        return switch (Kind.of(in.u8())) {
            case LEASE_REQUEST ->
                new ControlMessage.LeaseRequest(
                        in.i64(), in.varLong(), in.varLong(), ListCodec.read(in, ByteReader::i64));
            case LEASE_GRANT -> new ControlMessage.LeaseGrant(in.i64(), in.varLong(), in.varLong(), in.i64());
            case LEASE_RETURNED -> new ControlMessage.LeaseRelease(in.i64());
            case ROUTE_BATCH ->
                new ControlMessage.RouteBatch(
                        in.i64(),
                        in.varLong(),
                        ListCodec.read(in, NodeMessageCodec::readPartitionDelta),
                        ListCodec.read(in, NodeMessageCodec::readShardDelta));
            case RETIRED_3, RETIRED_4, RETIRED_5 -> throw new IllegalArgumentException("retired node message type");
            case ROUTE_CONFIRM ->
                new ControlMessage.RouteConfirm(
                        in.i64(),
                        in.varLong(),
                        in.bool(),
                        in.bool() ? ListCodec.read(in, NodeMessageCodec::readBacked) : null,
                        in.varLong());
            case ROUTE_PAGE_REQUEST ->
                new ControlMessage.RoutePageRequest(in.i64(), in.varInt(), RouteRequest.read(in));
            case ROUTE_PAGE_RESPONSE ->
                new ControlMessage.RoutePageResponse(ShardAddress.read(in), in.varInt(), in.i64(), RoutePage.read(in));
            case ROUTE_DIGEST ->
                new ControlMessage.RouteDigest(
                        in.i64(),
                        ListCodec.read(in, NodeMessageCodec::readPartitionDigest),
                        ListCodec.read(in, NodeMessageCodec::readShardDigest),
                        ListCodec.read(in, ByteReader::i64));
            case LOANS -> new ShardMessage.Loans(ListCodec.read(in, LoanGrant::read));
            case HINTS -> new ShardMessage.Hints(ListCodec.read(in, from -> readHint(from, target)));
            case RECALLED ->
                new ShardMessage.Recalled(in.string(), in.varLong(), ListCodec.read(in, ByteReader::varLong));
            case QUEUE_LOADED -> new ShardMessage.QueueLoaded(in.string(), in.varLong());
            case PUBLISHES ->
                new ShardMessage.Publishes(
                        ShardAddress.read(in), in.varLong(), ListCodec.read(in, NodeMessageCodec::readItem));
            case PUBLISHES_RECEIVED -> new ShardMessage.PublishesReceived(ShardAddress.read(in), in.varLong());
            case FULL_QUEUES ->
                new ShardMessage.FullQueues(ShardAddress.read(in), ListCodec.read(in, ByteReader::string));
            case KICK -> new ShardMessage.TakeoverRequest(ShardAddress.read(in), in.string(), in.varLong());
            case KICKED -> new ShardMessage.TakeoverResponse(in.string(), in.varLong(), in.varLong());
            case CONNECTION_QUERY ->
                new ShardMessage.ConnectionQuery(ShardAddress.read(in), in.varLong(), in.string(), in.varLong());
            case CONNECTION_ANSWER ->
                new ShardMessage.ConnectionReply(in.varLong(), in.bool() ? LiveConnection.read(in) : null);
            case QUESTION -> new ShardMessage.RpcRequest(ShardAddress.read(in), in.varLong(), in.blob());
            case REPLY -> new ShardMessage.RpcResponse(in.varLong(), in.i64(), in.blob());
            case SHORTAGES -> new ShardMessage.NodeShortages(in.i64(), ListCodec.read(in, Shortage::read));
            case TENANT_LOADS -> new ShardMessage.TenantLoads(in.i64(), ListCodec.read(in, TenantLoad::read));
            case FIGURES ->
                new ShardMessage.NodeStatistics(
                        in.i64(),
                        ListCodec.read(in, ByteReader::varLong).stream()
                                .mapToLong(Long::longValue)
                                .toArray());
        };
    }

    private static void writeAnswer(ByteWriter out, ShardMessage.ConnectionReply answer) {
        LiveConnection live = answer.live();
        out.varLong(answer.number()).bool(live != null);
        if (live != null) {
            live.write(out);
        }
    }

    private static void writeHint(ByteWriter out, ShardMessage.Hints.Hint hint) {
        hint.message().write(out);
        ListCodec.write(hint.recipients(), NodeMessageCodec::writeRecipient, out);
    }

    private static ShardMessage.Hints.Hint readHint(ByteReader in, ShardAddress shard) {
        return new ShardMessage.Hints.Hint(Message.read(in), ListCodec.read(in, from -> readRecipient(from, shard)));
    }

    private static void writeRecipient(ByteWriter out, Result.Recipient recipient) {
        out.string(recipient.clientId()).varLong(recipient.epoch()).varLong(recipient.sequence());
        out.u8(recipient.qos().value() | (recipient.retain() ? 4 : 0));
        ListCodec.writeInts(recipient.subscriptionIds(), out);
    }

    /** The shard is not encoded, because it is the message's target. */
    private static Result.Recipient readRecipient(ByteReader in, ShardAddress shard) {
        String clientId = in.string();
        long epoch = in.varLong();
        long sequence = in.varLong();
        int flags = in.u8();
        return new Result.Recipient(
                shard, clientId, epoch, sequence, QoS.of(flags & 3), (flags & 4) != 0, ListCodec.readInts(in));
    }

    private static void writeItem(ByteWriter out, ShardMessage.Publishes.PublishItem item) {
        item.message().write(out.string(item.publisher()));
        DeduplicationId.write(item.origin(), out);
        ShardMessage.Publishes.SharedTarget share = item.share();
        out.u8((share == null ? 0 : WITH_SHARE) | (item.willVersion() == 0 ? 0 : WITH_WILL_VERSION));
        if (share != null) {
            out.string(share.filter()).varInt(share.passes()).u8(0); // reserved
        }
        if (item.willVersion() != 0) {
            out.varLong(item.willVersion());
        }
    }

    private static ShardMessage.Publishes.PublishItem readItem(ByteReader in) {
        String publisher = in.string();
        Message message = Message.read(in);
        DeduplicationId origin = DeduplicationId.read(in);
        int flags = in.u8();
        ShardMessage.Publishes.SharedTarget share = (flags & WITH_SHARE) != 0 ? readShare(in) : null;
        long willVersion = (flags & WITH_WILL_VERSION) != 0 ? in.varLong() : 0;
        return new ShardMessage.Publishes.PublishItem(publisher, message, origin, share, willVersion);
    }

    private static ShardMessage.Publishes.SharedTarget readShare(ByteReader in) {
        String filter = in.string();
        int passes = in.varInt();
        in.u8(); // reserved
        return new ShardMessage.Publishes.SharedTarget(filter, passes);
    }

    private static void writeRoute(ByteWriter out, ShardRoute route) {
        route.write(out);
    }

    private static void writePartitionDelta(ByteWriter out, ControlMessage.RouteBatch.PartitionDelta delta) {
        out.varInt(delta.partition()).varLong(delta.version());
        ListCodec.write(delta.added(), ByteWriter::string, out);
        ListCodec.write(delta.removed(), ByteWriter::string, out);
    }

    private static ControlMessage.RouteBatch.PartitionDelta readPartitionDelta(ByteReader in) {
        return new ControlMessage.RouteBatch.PartitionDelta(
                in.varInt(),
                in.varLong(),
                ListCodec.read(in, ByteReader::string),
                ListCodec.read(in, ByteReader::string));
    }

    private static void writeShardDelta(ByteWriter out, ControlMessage.RouteBatch.ShardDelta delta) {
        delta.shard().write(out);
        ListCodec.write(delta.changed(), NodeMessageCodec::writeRoute, out.varLong(delta.version()));
    }

    private static ControlMessage.RouteBatch.ShardDelta readShardDelta(ByteReader in) {
        return new ControlMessage.RouteBatch.ShardDelta(
                ShardAddress.read(in), in.varLong(), ListCodec.read(in, ShardRoute::read));
    }

    private static void writePartitionDigest(ByteWriter out, ControlMessage.RouteDigest.PartitionDigest digest) {
        out.varInt(digest.partition()).varLong(digest.version()).i64(digest.digest());
    }

    private static ControlMessage.RouteDigest.PartitionDigest readPartitionDigest(ByteReader in) {
        return new ControlMessage.RouteDigest.PartitionDigest(in.varInt(), in.varLong(), in.i64());
    }

    private static void writeShardDigest(ByteWriter out, ControlMessage.RouteDigest.ShardDigest digest) {
        digest.shard().write(out);
        out.varLong(digest.version()).i64(digest.digest());
    }

    private static ControlMessage.RouteDigest.ShardDigest readShardDigest(ByteReader in) {
        return new ControlMessage.RouteDigest.ShardDigest(ShardAddress.read(in), in.varLong(), in.i64());
    }

    private static ByteWriter kind(Kind kind, ByteWriter out) {
        return out.u8(kind.ordinal());
    }
}
