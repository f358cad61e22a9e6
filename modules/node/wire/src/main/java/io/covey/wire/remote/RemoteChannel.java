package io.covey.wire.remote;

import io.covey.protocol.Delivery;
import io.covey.protocol.ProtocolVersion;
import io.covey.protocol.ProtocolViolation;
import io.covey.protocol.codec.ServerPacketDecoder;
import io.covey.protocol.packet.ControlPacket;
import io.covey.wire.channel.MqttChannel;
import io.covey.wire.channel.ReceiveBuffer;
import io.covey.wire.channel.SendBuffer;
import io.covey.wire.channel.TcpKeepAlive;
import io.covey.wire.loop.CloseThrottle;
import io.covey.wire.loop.DeferredFlush;
import io.covey.wire.loop.VertxEventLoop;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.WriteBufferWaterMark;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** A connection to a remote broker: decodes its bytes to packets, and encodes packets for it. The last handler of the connection's pipeline; runs on one loop. */
final class RemoteChannel extends ChannelInboundHandlerAdapter implements RemoteOutput, DeferredFlush {
    private static final Logger LOG = LoggerFactory.getLogger("io.covey.wire.RemoteChannel");

    /** The water marks are higher than a client's, since one bridge connection carries the messages of many clients. */
    private static final WriteBufferWaterMark WATER_MARK = new WriteBufferWaterMark(1 << 18, 1 << 19);

    /**
     * The close timeout. Without it, a remote broker that does not read would hold the socket and its buffers forever.
     */
    private static final long CLOSE_MICROS_MAX = 5_000_000;

    private final Channel channel;
    private final VertxEventLoop loop;
    private final ProtocolVersion version;
    private final RemoteInput input;
    private final ReceiveBuffer receiveBuffer;
    private final SendBuffer sendBuffer;
    private boolean reads = true;
    private boolean decoding;
    private boolean closed;
    private boolean reportedWritable = true;
    private boolean turnEndAwaited;
    private int countedIn;
    private long receivedBytes;
    private @Nullable OutputGate gate;
    private @Nullable String why;

    RemoteChannel(
            Channel channel, VertxEventLoop loop, ProtocolVersion version, int packetBytesMax, RemoteInput input) {
        this.channel = channel;
        this.loop = loop;
        this.version = version;
        this.input = input;
        receiveBuffer =
                new ReceiveBuffer(channel.alloc(), ServerPacketDecoder.lenient(version, packetBytesMax)::decode);
        sendBuffer = new SendBuffer(channel, loop);
        channel.config().setWriteBufferWaterMark(WATER_MARK);
        TcpKeepAlive.begin(channel);
        channel.pipeline().addFirst(new ByteCounter());
    }

    /** Counts in front of the TLS handler, because a record can take long on a slow link. */
    private final class ByteCounter extends ChannelInboundHandlerAdapter {
        @Override
        public void channelRead(ChannelHandlerContext context, Object bytes) {
            receivedBytes += ((ByteBuf) bytes).readableBytes();
            context.fireChannelRead(bytes);
        }
    }

    @Override
    public long receivedBytes() {
        return receivedBytes;
    }

    @Override
    public void allowBytes(long bytes) {
        if (bytes == UNLIMITED) {
            removeGate();
        } else if (!closed) {
            if (gate == null) {
                sendBuffer.flush();
                gate = new OutputGate(channel);
                channel.pipeline().addBefore(MqttChannel.NAME, null, gate);
            }
            gate.allow(channel.pipeline().context(gate), bytes);
        }
    }

    private void removeGate() {
        OutputGate open = gate;
        gate = null;
        if (open != null && channel.pipeline().context(open) != null) {
            channel.pipeline().remove(open);
        }
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object bytes) {
        countedIn = loop.count(countedIn);
        ByteBuf arrived = (ByteBuf) bytes;
        if (closed) {
            arrived.release();
            return;
        }
        loop.traffic().bytesReceived(arrived.readableBytes());
        receiveBuffer.add(arrived);
        decode();
    }

    private void decode() {
        decoding = true;
        try {
            ControlPacket packet = reads && !closed ? receiveBuffer.next() : null;
            while (packet != null) {
                loop.traffic().packetReceived();
                input.packet(packet);
                packet = reads && !closed ? receiveBuffer.next() : null;
            }
        } catch (ProtocolViolation violation) {
            end("protocol violation by the remote broker: " + violation.getMessage());
        } finally {
            decoding = false;
        }
        if (closed) {
            receiveBuffer.release();
        } else if (!reads) {
            receiveBuffer.compact();
        }
    }

    @Override
    public void reading(boolean on) {
        if (reads == on || closed) {
            return;
        }
        reads = on;
        channel.config().setAutoRead(on);
        if (on && !decoding && receiveBuffer.hasArrived()) {
            loop.submit(() -> {
                if (!closed) {
                    decode();
                }
            });
        }
    }

    @Override
    public void send(ControlPacket packet) {
        if (!closed) {
            sendBuffer.add(packet, version);
            sent();
        }
    }

    @Override
    public void sendPublish(Delivery delivery, int packetId, boolean dup) {
        if (!closed) {
            sendBuffer.add(delivery, packetId, dup, 0, version);
            sent();
        }
    }

    private void sent() {
        if (sendBuffer.isFull()) {
            sendBuffer.flush();
            reportWritable();
        }
        awaitTurnEnd();
    }

    private void awaitTurnEnd() {
        if (!turnEndAwaited) {
            turnEndAwaited = true;
            loop.flushAtEndOfTurn(this);
        }
    }

    @Override
    public void endTurn() {
        turnEndAwaited = false;
        countedIn = loop.count(countedIn);
        if (!closed) {
            sendBuffer.flush();
            reportWritable();
        }
    }

    private void reportWritable() {
        if (reportedWritable != channel.isWritable()) {
            reportedWritable = !reportedWritable;
            input.writable(reportedWritable);
        }
    }

    @Override
    public void channelWritabilityChanged(ChannelHandlerContext context) {
        // Netty may call this in the middle of a write, so notify the bridge at the end of the iteration.
        if (!closed) {
            awaitTurnEnd();
        }
    }

    @Override
    public boolean isWritable() {
        return reportedWritable;
    }

    @Override
    public void close() {
        end("this node closed the connection");
    }

    @SuppressWarnings("FutureReturnValueIgnored") // channelInactive follows in any case
    private void end(String because) {
        if (closed) {
            return;
        }
        closed = true;
        why = because;
        if (!decoding) {
            receiveBuffer.release();
        }
        removeGate();
        sendBuffer.write();
        channel.config().setAutoRead(true); // to notice when the other side closes
        channel.writeAndFlush(Unpooled.EMPTY_BUFFER).addListener(ChannelFutureListener.CLOSE);
        var unused = loop.schedule(CLOSE_MICROS_MAX, () -> CloseThrottle.closeNow(channel));
    }

    @Override
    public void channelInactive(ChannelHandlerContext context) {
        closed = true;
        if (!decoding) {
            receiveBuffer.release();
        }
        sendBuffer.release();
        input.lost(why == null ? "the remote broker closed the connection" : why);
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
        failed(cause);
    }

    @Override
    public void failed(Throwable cause) {
        if (why == null) {
            why = RemoteFailure.broken(cause);
        }
        if (cause instanceof RuntimeException || cause instanceof AssertionError) {
            LOG.error("closed a bridge connection after an internal error; remote={}", channel.remoteAddress(), cause);
        }
        CloseThrottle.closeNow(channel);
    }
}
