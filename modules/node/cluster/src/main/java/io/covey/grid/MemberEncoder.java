package io.covey.grid;

import com.hazelcast.internal.networking.HandlerStatus;
import com.hazelcast.internal.networking.nio.NioChannel;
import com.hazelcast.internal.networking.nio.NioThread;
import com.hazelcast.internal.server.tcp.PacketEncoder;
import java.nio.channels.CancelledKeyException;
import java.nio.channels.SelectionKey;
import java.util.HashSet;
import java.util.Set;

/**
 * Encodes the packets for a member. The sending thread writes directly to the socket, which avoids waking the
 * connection's output thread. The output thread writes only what the socket did not accept immediately. Hazelcast wakes
 * it for that unless the sender is an input thread (which sends responses), so input threads call {@link #wakeOutputs}
 * after each read.
 */
final class MemberEncoder extends PacketEncoder {
    /** The connections to which an input thread has written since it last called {@link #wakeOutputs}. */
    private static final ThreadLocal<Set<NioChannel>> WRITTEN = ThreadLocal.withInitial(HashSet::new);

    @Override
    public HandlerStatus onWrite() {
        if (Thread.currentThread() instanceof NioThread input
                && channel instanceof NioChannel written
                && written.outboundPipeline().owner() != input) {
            WRITTEN.get().add(written);
        }
        return super.onWrite();
    }

    /** Wakes the output threads of the connections on which this input thread left a write incomplete. */
    static void wakeOutputs() {
        Set<NioChannel> written = WRITTEN.get();
        written.forEach(MemberEncoder::wakeOutput);
        written.clear();
    }

    private static void wakeOutput(NioChannel written) {
        NioThread output = written.outboundPipeline().owner();
        // A connection without an output thread is migrating to another thread, which starts with a write.
        if (output != null && isUnfinished(written, output)) {
            output.getSelector().wakeup();
        }
    }

    private static boolean isUnfinished(NioChannel channel, NioThread output) {
        if (!channel.outboundPipeline().writeQueue.isEmpty()
                || !channel.outboundPipeline().priorityWriteQueue.isEmpty()) {
            return true; // another thread queued a packet meanwhile and relies on this thread to write it
        }
        SelectionKey key = channel.socketChannel().keyFor(output.getSelector());
        try {
            return key != null && (key.interestOps() & SelectionKey.OP_WRITE) != 0;
        } catch (CancelledKeyException closed) {
            return false;
        }
    }
}
