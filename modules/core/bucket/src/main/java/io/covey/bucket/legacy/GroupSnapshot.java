package io.covey.bucket.legacy;

import io.covey.bucket.model.SharedPolicy;
import io.covey.bucket.queue.QueueDecoder;
import io.covey.bucket.queue.QueueEncoder;
import io.covey.protocol.ByteReader;
import io.covey.protocol.ByteWriter;
import io.covey.protocol.ListCodec;
import io.covey.protocol.QoS;
import io.covey.routing.ShardAddress;
import java.util.Collection;
import java.util.Objects;

/** Writes and reads the Shared Subscription groups in a snapshot. */
final class GroupSnapshot {
    /** The first format with strategies, and with the packet sizes of members. */
    private static final int WITH_STRATEGIES = 8;

    private GroupSnapshot() {}

    static void write(Collection<SharedGroup> groups, QueueEncoder snapshot) {
        snapshot.out().varInt(groups.size());
        groups.forEach(group -> writeGroup(group, snapshot));
    }

    static void writeGroup(SharedGroup group, QueueEncoder snapshot) {
        ByteWriter out = snapshot.out();

        out.string(group.filter()).varInt(group.members().size());
        group.members().forEach(member -> writeMember(member, out));
        out.varInt(group.ready().size());
        group.ready().forEach(member -> out.string(member.clientId));
        out.varInt(group.offered().size());
        group.offered().forEach((number, offer) -> writeOffer(number, offer, snapshot));
        group.backlog().write(snapshot);
        group.policy().write(out);
        group.rounds().write(snapshot);
    }

    private static void writeMember(SharedMember member, ByteWriter out) {
        ShardAddress shard = member.shard;
        out.string(member.clientId).varLong(member.incarnation).varLong(member.epoch);
        out.u8(member.qos.value() | (member.durable ? 4 : 0) | (member.stalled ? 8 : 0) | (shard != null ? 16 : 0));
        if (shard != null) {
            shard.write(out);
        }
        out.varInt(member.window).varLong(member.assigned).varLong(member.completed);
        out.varInt(member.packetBytesMax).bool(member.overdue);
    }

    private static void writeOffer(long number, SharedGroup.PendingOffer offer, QueueEncoder snapshot) {
        ByteWriter out = snapshot.out();
        out.varLong(number).string(offer.clientId()).varLong(offer.epoch());
        offer.shard().write(out);
        out.u8(offer.qos().value());
        snapshot.entry(offer.entry());
    }

    static void read(SharedGroups groups, QueueDecoder snapshot) {
        ByteReader in = snapshot.in();
        for (int i = ListCodec.count(in); i > 0; i--) {
            SharedGroup group = groups.restore(in.string());
            ListCodec.read(in, from -> readMember(from, snapshot.format())).forEach(group::add);
            group.restoreReady(ListCodec.read(in, ByteReader::string));
            for (int k = ListCodec.count(in); k > 0; k--) {
                group.add(in.varLong(), readOffer(snapshot));
            }
            group.queue().readWaiting(snapshot);
            if (snapshot.format() >= WITH_STRATEGIES) {
                group.restorePolicy(SharedPolicy.read(in));
                group.rounds().read(snapshot);
            }
            groups.finishRestore(group);
        }
    }

    private static SharedMember readMember(ByteReader in, int format) {
        String clientId = in.string();
        long incarnation = in.varLong();
        long epoch = in.varLong();
        int flags = in.u8();
        SharedMember member = new SharedMember(clientId, incarnation, QoS.of(flags & 3));
        member.epoch = epoch;
        member.durable = (flags & 4) != 0;
        member.stalled = (flags & 8) != 0;
        member.shard = (flags & 16) != 0 ? ShardAddress.read(in) : null;
        member.window = in.varInt();
        member.assigned = in.varLong();
        member.completed = in.varLong();
        if (format >= WITH_STRATEGIES) {
            member.packetBytesMax = in.varInt();
            member.overdue = in.bool();
        }
        return member;
    }

    private static SharedGroup.PendingOffer readOffer(QueueDecoder snapshot) {
        ByteReader in = snapshot.in();
        return new SharedGroup.PendingOffer(
                in.string(),
                in.varLong(),
                ShardAddress.read(in),
                QoS.of(in.u8()),
                Objects.requireNonNull(snapshot.entry()));
    }
}
