package io.covey.bucket.batch;

import io.covey.bucket.command.Result;
import io.covey.bucket.model.QuotaReason;
import io.covey.bucket.tenant.DeferralPath;
import io.covey.protocol.ByteReader;
import io.covey.protocol.ByteWriter;
import io.covey.protocol.ListCodec;
import io.covey.routing.ShardAddress;

/** Serializes the fields of the results of {@code SinkQueues}. {@link ResultCodec} handles the tags. */
final class SinkCodec {
    private SinkCodec() {}

    static ByteWriter writeAppended(ByteWriter out, Result.SinksAppended appended) {
        ListCodec.write(appended.dispatched(), SinkCodec::writeDispatch, out.varLong(appended.timeMillis()));
        QuotaReason.write(appended.refused(), out);
        return out;
    }

    private static void writeDispatch(ByteWriter out, Result.SinksAppended.Dispatch dispatch) {
        dispatch.shard().write(out.varInt(dispatch.row()));
        out.varLong(dispatch.epoch()).varLong(dispatch.sequence());
    }

    static Result readAppended(ByteReader in) {
        return new Result.SinksAppended(
                in.varLong(), ListCodec.read(in, SinkCodec::readDispatch), QuotaReason.read(in));
    }

    private static Result.SinksAppended.Dispatch readDispatch(ByteReader in) {
        return new Result.SinksAppended.Dispatch(in.varInt(), ShardAddress.read(in), in.varLong(), in.varLong());
    }

    static ByteWriter writeList(ByteWriter out, Result.SinkQueueList list) {
        ListCodec.write(list.queues(), SinkCodec::writeQueue, out);
        return out;
    }

    private static void writeQueue(ByteWriter out, Result.SinkQueueList.Queue queue) {
        out.string(queue.id()).string(queue.token()).varLong(queue.epoch()).bool(queue.open());
        out.varLong(queue.nextSequence()).varInt(queue.messages()).varLong(queue.bytes());
        out.i64(queue.oldestMillis());
    }

    static Result readList(ByteReader in) {
        return new Result.SinkQueueList(ListCodec.read(in, SinkCodec::readQueue));
    }

    private static Result.SinkQueueList.Queue readQueue(ByteReader in) {
        return new Result.SinkQueueList.Queue(
                in.string(), in.string(), in.varLong(), in.bool(), in.varLong(), in.varInt(), in.varLong(), in.i64());
    }

    static ByteWriter writeChosen(ByteWriter out, Result.PathsChosen chosen) {
        ListCodec.write(chosen.paths(), (to, path) -> to.u8(path.ordinal()), out);
        return out;
    }

    static Result readChosen(ByteReader in) {
        DeferralPath[] paths = DeferralPath.values();
        return new Result.PathsChosen(ListCodec.read(in, from -> paths[from.u8()]));
    }
}
