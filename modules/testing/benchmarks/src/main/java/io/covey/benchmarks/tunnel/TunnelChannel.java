package io.covey.benchmarks.tunnel;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.channel.AbstractChannel;
import io.netty.channel.Channel;
import io.netty.channel.ChannelConfig;
import io.netty.channel.ChannelMetadata;
import io.netty.channel.ChannelOption;
import io.netty.channel.ChannelOutboundBuffer;
import io.netty.channel.ChannelPromise;
import io.netty.channel.DefaultChannelConfig;
import io.netty.channel.EventLoop;
import io.netty.channel.socket.ChannelInputShutdownEvent;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/** The node's side of one connection in a tunnel. It behaves like an accepted socket whose client always reads. */
final class TunnelChannel extends AbstractChannel {
    private static final ChannelMetadata METADATA = new ChannelMetadata(false);
    private static final byte[] NONE = {};

    private final TunnelListener listener;
    private final int number;
    private final ChannelConfig config = new DefaultChannelConfig(this) {
        @Override
        public <T> boolean setOption(ChannelOption<T> option, T value) {
            super.setOption(option, value);
            return true; // Netty would log each socket option of each connection as unknown
        }
    };

    private volatile boolean open = true;

    // Guarded by the configuration, because Netty locks the channel itself.
    private byte[] unread = NONE;
    private boolean endUnread;
    private boolean queued;
    private @Nullable ReadyQueue reads;

    TunnelChannel(Channel server, TunnelListener listener, int number) {
        super(server);
        this.listener = listener;
        this.number = number;
    }

    /** Adds bytes from the client. Thread-safe. */
    void received(byte[] bytes) {
        synchronized (config) {
            int before = unread.length;
            unread = Arrays.copyOf(unread, before + bytes.length);
            System.arraycopy(bytes, 0, unread, before, bytes.length);
            queueIfReadable();
        }
    }

    /** Ends the input after the bytes that have arrived. Thread-safe. */
    void clientClosed() {
        synchronized (config) {
            endUnread = true;
            queueIfReadable();
        }
    }

    @Override
    protected void doBeginRead() {
        synchronized (config) {
            reads = reads == null ? TunnelListener.reads(eventLoop()) : reads;
            queueIfReadable();
        }
    }

    private void queueIfReadable() {
        if (reads != null && !queued && (unread.length > 0 || endUnread)) {
            queued = true;
            reads.add(this::deliver);
        }
    }

    private void deliver() {
        byte[] bytes;
        boolean end;
        synchronized (config) {
            queued = false;
            if (!open || !config.isAutoRead()) {
                return;
            }
            bytes = unread;
            end = endUnread;
            unread = NONE;
            endUnread = false;
        }
        if (bytes.length > 0) {
            pipeline().fireChannelRead(alloc().directBuffer(bytes.length).writeBytes(bytes));
            pipeline().fireChannelReadComplete();
        }
        if (end) {
            pipeline().fireUserEventTriggered(ChannelInputShutdownEvent.INSTANCE);
        }
    }

    @Override
    protected void doWrite(ChannelOutboundBuffer buffer) {
        while (buffer.current() instanceof ByteBuf bytes) {
            if (bytes.isReadable()) {
                listener.send(number, ByteBufUtil.getBytes(bytes));
            }
            buffer.remove();
        }
    }

    @Override
    protected void doClose() {
        if (open) {
            open = false;
            listener.nodeClosed(number);
        }
    }

    @Override
    protected void doDisconnect() {
        doClose();
    }

    @Override
    protected void doBind(SocketAddress address) {
        throw new UnsupportedOperationException("an accepted channel is already bound");
    }

    @Override
    protected AbstractUnsafe newUnsafe() {
        return new AbstractUnsafe() {
            @Override
            public void connect(SocketAddress remote, SocketAddress local, ChannelPromise promise) {
                promise.setFailure(new UnsupportedOperationException("an accepted channel is already connected"));
            }
        };
    }

    @Override
    protected boolean isCompatible(EventLoop loop) {
        return true;
    }

    @Override
    protected SocketAddress localAddress0() {
        return parent().localAddress();
    }

    @Override
    protected SocketAddress remoteAddress0() {
        return new InetSocketAddress(InetAddress.getLoopbackAddress(), number & 0xFFFF);
    }

    @Override
    public ChannelConfig config() {
        return config;
    }

    @Override
    public boolean isOpen() {
        return open;
    }

    @Override
    public boolean isActive() {
        return open;
    }

    @Override
    public ChannelMetadata metadata() {
        return METADATA;
    }
}
