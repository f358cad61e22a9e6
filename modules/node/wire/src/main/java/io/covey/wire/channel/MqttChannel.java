package io.covey.wire.channel;

import io.covey.broker.spi.ClientConnection;
import io.covey.broker.spi.ClientInput;
import io.covey.broker.spi.RevealedName;
import io.covey.protocol.Delivery;
import io.covey.protocol.Message;
import io.covey.protocol.PacketType;
import io.covey.protocol.Property;
import io.covey.protocol.ProtocolVersion;
import io.covey.protocol.ProtocolViolation;
import io.covey.protocol.ReasonCode;
import io.covey.protocol.codec.PacketDecoder;
import io.covey.protocol.packet.ConnAck;
import io.covey.protocol.packet.Connect;
import io.covey.protocol.packet.ControlPacket;
import io.covey.protocol.packet.Publish;
import io.covey.wire.loop.CloseThrottle;
import io.covey.wire.loop.DeferredFlush;
import io.covey.wire.loop.VertxEventLoop;
import io.covey.wire.settings.ListenerSettings;
import io.covey.wire.settings.TlsProfile;
import io.covey.wire.settings.TlsSettings;
import io.covey.wire.settings.UnixSocket;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelOption;
import io.netty.channel.ChannelOutboundBuffer;
import io.netty.channel.socket.ChannelInputShutdownEvent;
import io.netty.channel.socket.ChannelOutputShutdownEvent;
import io.netty.channel.socket.DuplexChannel;
import io.netty.handler.codec.DecoderException;
import io.netty.handler.codec.PrematureChannelClosureException;
import io.netty.handler.codec.http.websocketx.CloseWebSocketFrame;
import io.netty.handler.codec.http.websocketx.WebSocketCloseStatus;
import io.netty.handler.ssl.SslClosedEngineException;
import io.netty.handler.ssl.SslHandler;
import io.netty.util.NetUtil;
import io.netty.util.concurrent.ScheduledFuture;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.security.cert.X509Certificate;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.SSLException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One client's connection to the broker: decodes the client's bytes to packets, and encodes the broker's packets to bytes. It is the last handler of the connection's
 * pipeline, and runs on the loop of its shard only.
 *
 * <pre>
 * OPEN      -- no valid packet -->  VIOLATED   drops input; the broker may still send
 * OPEN, VIOLATED -- close() -->     CLOSING    flushes, ends the output, drops input until the client closes too or time is up
 * any       -- channel inactive --> LOST
 * </pre>
 *
 * <p>When the client closes or resets the connection, the phase stays OPEN until its packets are processed, even if
 * the socket has closed. {@link InputDrain} limits that time.
 */
public final class MqttChannel extends ChannelInboundHandlerAdapter implements ClientConnection, DeferredFlush {
    /** The name of this handler in the pipeline. */
    public static final String NAME = "covey";

    private static final Logger LOG = LoggerFactory.getLogger("io.covey.wire.MqttChannel");

    /** The time allowed after close() for the final flush and for the client to close its side. */
    static final long CLOSE_TIMEOUT_MILLIS = 2_000;

    /**
     * After closing, more input of an MQTT 3 client is left unread. It has no DISCONNECT to miss, and one that a quota
     * disconnects again and again could otherwise keep the event loop busy.
     */
    private static final long DISCARDED_BYTES_MAX = 8 << 20;

    /**
     * Reading pauses while the write buffer exceeds this multiple of the high-water mark. Only responses to the
     * client's own packets can fill it that far.
     */
    private static final int BACK_PRESSURE_FACTOR = 4;

    /** How often a large packet checks whether there is memory for it. */
    private static final long THROTTLE_POLL_MILLIS = 10;

    /** The limit of filters in one packet, which keeps the decoded packet below a thirtieth of the heap. */
    private static final int FILTERS_MAX = (int) Math.min(Runtime.getRuntime().maxMemory() >> 12, Integer.MAX_VALUE);

    /**
     * This many packets of one read share a clock reading. It also decides whether the node holds its lease, which is
     * safe because all of them had arrived by then [lease required to serve].
     */
    private static final int PACKETS_PER_CLOCK_READING = 32;

    /** A paused WebSocket connection is read until it holds this much data, so that control frames get a response. */
    private static final int READ_AHEAD_BYTES = 4 << 10;

    private enum Phase {
        OPEN,
        VIOLATED,
        CLOSING,
        LOST
    }

    private final Channel channel;
    private final VertxEventLoop loop;
    private final ListenerSettings settings;
    private final ConnectionAcceptor acceptor;
    private final ConnectionGate gate;
    private final int packetBytesMax;
    private final PacketDecoder decoder;
    private final ReceiveBuffer receiveBuffer;
    private final SendBuffer sendBuffer;
    private final SlowConsumerMonitor slowConsumerMonitor;
    private final OverloadPause overloadPause;
    /** Null once the client has been accepted. */
    private @Nullable ConnectInspector connectInspector;

    private @Nullable ClientInput input;

    /** The client's address, or the proxy's address if the PROXY header named no client. */
    private SocketAddress remote;

    private @Nullable String certifiedName;

    /** Whether the channel is queued in {@link CloseThrottle}. */
    private boolean leaving;

    /** Null until input is discarded. */
    private @Nullable DiscardedInput discarded;

    /** Null unless packets were unprocessed when the client closed. */
    private @Nullable InputDrain drain;

    /** Whether output is discarded, because a write has failed, or the client has closed and does not read. */
    private boolean outputLost;

    /** Whether the broker has packets that it processes only after CONNACK. */
    private boolean pipelined;

    private boolean inactive;

    private @Nullable ScheduledFuture<?> closeTimeout;
    private Phase phase = Phase.OPEN;

    private boolean halfOpen = true;

    /**
     * Whether the client has sent DISCONNECT as its last bytes. Always false for WebSocket, where a close frame
     * follows.
     */
    private boolean disconnectReceived;

    /** Whether the client has closed its side. Its last packets may still wait for the broker. */
    private boolean inputClosed;

    private boolean decoding;
    private boolean readingWanted = true;
    private boolean backPressured;
    private boolean answered;
    private boolean heldUntilAnswered;
    private boolean tooFast;

    /** Null before the first large packet. */
    private @Nullable LargePacketThrottle throttle;

    private boolean throttled;
    private @Nullable PublishRateLimiter publishRate;
    private boolean reportedWritable = true;
    private boolean turnEndAwaited;
    private int countedIn;

    /** Whether {@link SlowConsumerMonitor} watches this connection. */
    private boolean waits;

    /** The number of bytes received of an incomplete WebSocket upgrade request. */
    private int requestBytes;

    /** The approximate number of bytes received of an incomplete TLS record. */
    private int recordBytes;

    /** The number of bytes that {@link PartialPacketTracker} has accounted for this connection. */
    private int unfinishedBytes;

    public MqttChannel(
            Channel channel,
            VertxEventLoop loop,
            ListenerSettings settings,
            ConnectionAcceptor acceptor,
            ConnectionGate gate) {
        this.channel = channel;
        channel.config()
                .setOption(
                        ChannelOption.ALLOW_HALF_CLOSURE, true); // so that CloseThrottle closes the channel, not Netty
        this.loop = loop;
        this.settings = settings;
        this.acceptor = acceptor;
        this.gate = gate;
        remote = channel.remoteAddress(); // cached, since a closed socket no longer reports its address
        slowConsumerMonitor = gate.slowConsumerMonitor(loop);
        overloadPause = new OverloadPause(gate.overloadThrottle(loop), this);
        connectInspector = new ConnectInspector(this, settings, gate);
        ListenerSettings.Limits limits = settings.limits();
        packetBytesMax = gate.packetBytesMax(settings);
        decoder = new PacketDecoder(packetBytesMax, limits.connectBytesMax(), limits.userPropertiesMax());
        decoder.limitFilters(FILTERS_MAX);
        receiveBuffer = new ReceiveBuffer(channel.alloc(), decoder::decode);
        sendBuffer = new SendBuffer(channel, loop);
    }

    @Override
    public int packetBytesMax(int otherwise) {
        return packetBytesMax;
    }

    @Override
    public void handlerAdded(ChannelHandlerContext context) {
        if (!channel.isActive() || phase != Phase.OPEN) {
            return;
        }
        channel.config().setAutoClose(false); // a failed write must not discard the unread input
        try {
            input = acceptor.connect(loop.shard(), this);
        } catch (RuntimeException | Error internalError) {
            CloseThrottle.closeNow(channel);
            throw internalError;
        }
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object bytes) {
        countedIn = loop.count(countedIn);
        if (phase == Phase.OPEN) {
            ByteBuf arrived = (ByteBuf) bytes;
            loop.traffic().bytesReceived(arrived.readableBytes());
            recordBytes = 0;
            receiveBuffer.add(arrived); // [MQTT-4.2-1]
            decode();
            holdUntilAnswered();
        } else {
            discardInput();
            discard((ByteBuf) bytes);
            ((ByteBuf) bytes).release();
            if (!discardsMore()) {
                updateAutoRead();
            }
        }
    }

    private boolean discardsMore() {
        return version().isV5() || discarded == null || discarded.bytes() < DISCARDED_BYTES_MAX;
    }

    /** Releases the undecoded input of a connection that is no longer open. A running decode does so when it ends. */
    private void discardInput() {
        if (!decoding && receiveBuffer.holdsMemory()) {
            receiveBuffer.release(this::discard);
        }
        countUnfinished();
    }

    private void discard(ByteBuf bytes) {
        discarded = discarded == null ? new DiscardedInput() : discarded;
        int publishes = discarded.skip(bytes);
        if (publishes > 0 && input != null && !halfOpen) { // without a first packet, it may be another protocol
            input.discarded(publishes);
        }
    }

    /**
     * Pauses reading if the client has sent more than the maximum CONNECT size before CONNACK. Further bytes stay in
     * the socket buffers [MQTT 5.0, 3.1.4].
     */
    private void holdUntilAnswered() {
        if (!answered && receiveBuffer.heldBytes() >= settings.limits().connectBytesMax()) {
            heldUntilAnswered = true;
            updateAutoRead();
        }
    }

    private void answered() {
        answered = true;
        if (inputClosed) {
            loop.submit(this::decodeRest);
        }
        if (heldUntilAnswered) {
            heldUntilAnswered = false;
            updateAutoRead();
        }
    }

    private void decodeRest() {
        try {
            decode();
            if (inputClosed && phase != Phase.LOST) {
                closeWhenDecoded();
            }
        } catch (RuntimeException | AssertionError internalError) {
            failed(internalError);
        }
    }

    private void decode() {
        ClientInput client = input;
        decoding = true;
        try {
            for (int packets = 0; client != null && mayRead() && admitsNext(); packets++) {
                ControlPacket packet = decodeNext(client);
                if (packet == null) {
                    break;
                }
                if (packets % PACKETS_PER_CLOCK_READING == 0) {
                    loop.cacheClocks();
                }
                loop.traffic().packetReceived();
                disconnectReceived =
                        packet.type() == PacketType.DISCONNECT && settings.type() == ListenerSettings.Type.TCP;
                pipelined |= !answered && !halfOpen && packet.type() != PacketType.AUTH;
                ControlPacket named = halfOpen ? first(packet) : packet;
                if (named != null) {
                    client.packet(named);
                }
                releaseReservation();
                overloadPause.received(packet);
                if (publishRate != null && packet instanceof Publish publish) {
                    slowDown(client, publishRate.publish(publish, gate.nanos()));
                }
            }
        } finally {
            loop.uncacheClocks();
            decoding = false;
            releaseReservation();
        }
        if (overloadPause.finishRead(receiveBuffer.bytes())) {
            updateAutoRead();
        }
        if (phase != Phase.OPEN) {
            discardInput();
        } else if (!mayRead()) {
            receiveBuffer.compact();
            updateAutoRead();
        }
        countUnfinished();
    }

    /** Returns whether the next packet may be read. If it is large and there is no memory for it, pauses reading. */
    private boolean admitsNext() {
        int available = receiveBuffer.bytes();
        if (available < Message.LARGE_PAYLOAD_BYTES || !receiveBuffer.hasArrived()) {
            return true;
        }
        int bytes = receiveBuffer.nextPacketBytes();
        boolean leftToDecoder = halfOpen || bytes > packetBytesMax;
        if (bytes < Message.LARGE_PAYLOAD_BYTES || leftToDecoder || throttle().admits(bytes, available >= bytes)) {
            return true;
        }
        throttled = true;
        updateAutoRead();
        var unused = loop.eventLoop().schedule(this::retryThrottled, THROTTLE_POLL_MILLIS, TimeUnit.MILLISECONDS);
        return false;
    }

    private void retryThrottled() {
        throttled = false;
        decodeRest();
        updateAutoRead();
    }

    private LargePacketThrottle throttle() {
        if (throttle == null) {
            throttle = new LargePacketThrottle(
                    gate, listener(), () -> gate.unfinishedPackets(loop).hasOlder(this));
        }
        return throttle;
    }

    private void releaseReservation() {
        if (throttle != null) {
            throttle.decoded();
        }
    }

    @Override
    public void addPublishBytes(int bytes) {
        throttle().add(bytes);
    }

    /** Sets the number of buffered bytes of an incomplete WebSocket upgrade request. */
    public void holdRequest(int bytes) {
        requestBytes = bytes;
        countUnfinished();
    }

    /** Records more received bytes of an incomplete TLS record. */
    public void recordGrows(int bytes) {
        recordBytes = Math.min(recordBytes + bytes, TlsProfile.DEFAULT.recordBytesMax());
    }

    @Override
    public int transportBytes() {
        return TransportHeap.bytes(channel, settings, certificate() != null);
    }

    @Override
    public int partialPacketBytes() {
        return (int) Math.min((long) receiveBuffer.bytes() + recordBytes, packetBytesMax);
    }

    /** Updates the accounting of partially received packets. Call this after every read and on close. */
    private void countUnfinished() {
        int before = unfinishedBytes;
        int held = throttled || drain != null ? receiveBuffer.bytes() : receiveBuffer.heldBytes();
        int now = phase == Phase.OPEN ? PartialPacketTracker.counted(requestBytes + held) : 0;
        if (now != before) {
            unfinishedBytes = now;
            gate.unfinishedPackets(loop).changed(this, before, now);
        }
    }

    /**
     * Disconnects the client because partially received packets exceed the node's limit and this client's packet is the
     * oldest.
     */
    void endUnfinished() {
        endAtLimit(
                drain == null
                        ? new ProtocolViolation(
                                ReasonCode.QUOTA_EXCEEDED, "MQTT 5.0, 3.14.2.1", ProtocolViolation.SLOW_PACKET)
                        : InputDrain.exceeded());
    }

    private void endAtLimit(ProtocolViolation cause) {
        if (phase != Phase.OPEN) {
            countUnfinished();
            return;
        }
        phase = Phase.VIOLATED;
        discardInput();
        ClientInput client = input;
        if (client == null) {
            gate.refusedBeforeMqtt(
                    this,
                    "websocket_request",
                    "a large upgrade request arrived too slowly while the input buffers were full",
                    "Raise mqtt.input-bytes");
            CloseThrottle.closeNow(channel);
        } else {
            client.violated(cause, decoder.version());
        }
        if (drain != null) {
            close();
        }
    }

    private @Nullable ControlPacket first(ControlPacket packet) {
        halfOpen = false;
        gate.connectReceived();
        gate.connectDeadlines().remove(loop, this);
        TcpKeepAlive.disableForLongKeepAlive(channel, packet);
        publishRate = packet instanceof Connect connect ? gate.publishRate(connect) : null;
        return connectInspector == null ? packet : connectInspector.first(packet);
    }

    private @Nullable ControlPacket decodeNext(ClientInput client) {
        try {
            return receiveBuffer.next();
        } catch (ProtocolViolation violation) {
            phase = Phase.VIOLATED;
            client.violated(violation, decoder.version());
            return null;
        }
    }

    private void slowDown(ClientInput client, long pauseNanos) {
        if (pauseNanos == 0 || phase != Phase.OPEN) {
            return;
        }
        if (gate.tooFast(listener())) {
            phase = Phase.VIOLATED;
            client.violated(PublishRateLimiter.exceeded(), decoder.version());
        } else if (!tooFast) {
            tooFast = true;
            updateAutoRead();
            var unused = loop.eventLoop().schedule(this::resume, pauseNanos, TimeUnit.NANOSECONDS);
        }
    }

    private void resume() {
        tooFast = false;
        updateAutoRead();
    }

    private boolean mayRead() {
        return phase == Phase.OPEN
                && readingWanted
                && (!backPressured || drain != null)
                && !heldUntilAnswered
                && !tooFast
                && !throttled
                && !overloadPause.isPaused();
    }

    @Override
    public void reading(boolean on) {
        if (readingWanted != on) {
            readingWanted = on;
            updateAutoRead();
        }
    }

    void updateAutoRead() {
        // Once the channel is no longer open, it keeps reading and discards the bytes, to detect when the client
        // closes.
        boolean on = phase == Phase.OPEN ? mayRead() : discardsMore();
        boolean reads = on || readsAhead();
        if (!inputClosed && channel.config().isAutoRead() != reads) { // epoll cannot resume reading after EOF
            channel.config().setAutoRead(reads);
        }
        if (on && !decoding && receiveBuffer.hasArrived()) {
            loop.submit(this::decodeRest);
        }
    }

    private boolean readsAhead() {
        return settings.type() == ListenerSettings.Type.WEBSOCKET
                && phase == Phase.OPEN
                && !overloadPause.isPaused()
                && receiveBuffer.bytes() < READ_AHEAD_BYTES;
    }

    @Override
    public void send(ControlPacket packet) {
        if (maySend()) {
            ConnectInspector answering = packet.type() == PacketType.CONNACK ? connectInspector : null;
            if (hasOutput() && (gate.reportsTemporaryErrors() || !TemporaryErrors.isOne(packet))) {
                sendBuffer.add(answering == null ? packet : answering.answered((ConnAck) packet), version());
                sent();
            }
            if (answering != null) {
                overloadPause.keepAlive((int) ((ConnAck) packet).properties().number(Property.SERVER_KEEP_ALIVE, 0));
                answered();
                connectInspector = ((ConnAck) packet).reason().isError() ? answering : null;
            }
        }
    }

    @Override
    public void sendPublish(Delivery delivery, int packetId, boolean dup, int topicAlias) {
        if (maySend() && hasOutput()) {
            sendBuffer.add(delivery, packetId, dup, topicAlias, version());
            if (packetId != 0) {
                overloadPause.delivered();
            }
            sent();
        }
    }

    /** Returns whether packets are written. A client that has closed gets responses only while it reads them. */
    private boolean hasOutput() {
        outputLost |= drain != null && !channel.isWritable();
        return !outputLost;
    }

    private boolean maySend() {
        assert loop.eventLoop().inEventLoop();
        return phase == Phase.OPEN || phase == Phase.VIOLATED;
    }

    /** Returns the client's protocol version, or MQTT 3.1.1 if no version could be read from its CONNECT. */
    private ProtocolVersion version() {
        ProtocolVersion version = decoder.version();
        return version == null ? ProtocolVersion.V3_1_1 : version;
    }

    private void sent() {
        if (sendBuffer.isFull()) {
            sendBuffer.flush();
            updateBackPressure();
            if (reportedWritable && !channel.isWritable()) {
                reportWritable(false); // report this immediately, since the broker may send much more in this iteration
            }
        } else {
            awaitTurnEnd();
        }
    }

    private void awaitTurnEnd() {
        if (!turnEndAwaited) {
            turnEndAwaited = true;
            loop.flushAtEndOfTurn(this);
        }
    }

    /** Flushes everything that was sent in this event loop iteration. */
    @Override
    public void endTurn() {
        turnEndAwaited = false;
        countedIn = loop.count(countedIn);
        sendBuffer.flush();
        if (!waits && pendingBytes() > 0) {
            waits = true;
            slowConsumerMonitor.watch(this);
        }
        updateBackPressure();
        if (reportedWritable != channel.isWritable()) {
            reportWritable(!reportedWritable);
        }
    }

    private void reportWritable(boolean writable) {
        ClientInput client = input;
        if (client != null && maySend() && drain == null) {
            reportedWritable = writable;
            client.writable(writable);
        }
    }

    private void updateBackPressure() {
        boolean now = channel.bytesBeforeWritable()
                > (long) BACK_PRESSURE_FACTOR * settings.limits().writeHighBytes();
        if (now && !backPressured || backPressured && channel.isWritable()) {
            backPressured = now;
            updateAutoRead();
        }
    }

    @Override
    public void channelWritabilityChanged(ChannelHandlerContext context) {
        // Netty may call this in the middle of a write, so notify the broker at the end of the iteration.
        if (maySend()) {
            awaitTurnEnd();
        }
    }

    @Override
    public boolean isWritable() {
        return reportedWritable;
    }

    @Override
    public void close() {
        close(WebSocketCloseStatus.NORMAL_CLOSURE);
    }

    /** Closes the connection because the client has sent a WebSocket frame that is not allowed. */
    public void closeForFrame(WebSocketCloseStatus status, String cause) {
        explainClose(ReasonCode.PROTOCOL_ERROR, cause);
        close(status);
    }

    /** Reports to the broker why this node is about to close the connection, so that it is not reported as lost. */
    public void explainClose(ReasonCode reason, String cause) {
        if (input != null && phase != Phase.LOST) {
            input.aborted(reason, cause);
        }
    }

    private void close(WebSocketCloseStatus webSocketStatus) {
        if (leaving) {
            CloseThrottle.closeNow(
                    channel); // skip the close queue, since the caller is waiting for this connection to close
        }
        if (!maySend()) {
            return;
        }
        phase = Phase.CLOSING;
        discardInput();
        if (outputLost) {
            leave();
            return;
        }
        updateAutoRead();
        sendBuffer.write();
        Object last = switch (settings.type()) {
            case TCP -> Unpooled.EMPTY_BUFFER;
            case WEBSOCKET -> new CloseWebSocketFrame(webSocketStatus);
        };
        channel.writeAndFlush(last).addListener(flushed -> endOutput());
        if (channel.isOpen()) {
            closeTimeout = loop.eventLoop()
                    .schedule(() -> CloseThrottle.closeNow(channel), CLOSE_TIMEOUT_MILLIS, TimeUnit.MILLISECONDS);
        }
    }

    /**
     * Half-closes the connection. Closing a socket with unread input sends a TCP reset, which can make the client miss
     * the DISCONNECT and its reason code. The client then closes its side, or {@link #closeTimeout} does. After the
     * client's own DISCONNECT there is no unread input, so the channel is closed fully. With TLS there is no half-close,
     * but a WebSocket client responds to the close frame (RFC 6455, 5.5.1).
     */
    private void endOutput() {
        boolean isSecure = channel.pipeline().get(SslHandler.class) != null;
        if (disconnectReceived || inputClosed) {
            leave();
        } else if (!isSecure && channel instanceof DuplexChannel duplex) {
            duplex.shutdownOutput().addListener(ChannelFutureListener.CLOSE_ON_FAILURE);
        } else if (!isSecure || settings.type() == ListenerSettings.Type.TCP) {
            leave();
        }
    }

    /**
     * Ends the connection for the broker, as if the socket had closed. The caller closes the socket when its pending
     * output is written; until then {@link SlowConsumerMonitor} watches it.
     */
    public void endBeforeSocket() {
        awaitTurnEnd();
        socketClosed();
    }

    private void leave() {
        if (!leaving) {
            leaving = true;
            if (inactive) {
                loop.submit(this::lost);
            } else {
                loop.closeThrottle().leave(channel);
            }
        }
    }

    @Override
    public void userEventTriggered(ChannelHandlerContext context, Object event) {
        if (event == ChannelInputShutdownEvent.INSTANCE) {
            clientClosed();
        } else if (event == ChannelOutputShutdownEvent.INSTANCE && phase == Phase.OPEN) {
            socketFailed();
        } else if (event == ConnectDeadlines.Event.EXPIRED) {
            explainClose(ReasonCode.KEEP_ALIVE_TIMEOUT, "");
            close();
        } else {
            context.fireUserEventTriggered(event);
        }
    }

    /** Decodes what a client has sent before it closed during an overload, such as its DISCONNECT. */
    private void decodePaused() {
        if (overloadPause.disable() && !decoding) {
            decodeRest();
        }
    }

    private void clientClosed() {
        inputClosed = true;
        decodePaused();
        closeWhenDecoded();
    }

    /** Stops writing after a reset. The bytes that arrived before it can still be read, until the input ends. */
    private void socketFailed() {
        if (!outputLost) {
            outputLost = true;
            loop.submit(this::closeWhenDecoded);
        }
    }

    private boolean hasUnprocessedInput() {
        return phase == Phase.OPEN && input != null && (receiveBuffer.hasArrived() || (pipelined && !answered));
    }

    /** Closes the connection of a client that has left, unless some of its packets still wait. */
    private void closeWhenDecoded() {
        if (hasUnprocessedInput() || (phase == Phase.OPEN && !inputClosed)) {
            beginDrain();
            return;
        }
        if (maySend()) {
            phase = Phase.CLOSING;
            discardInput();
            if (!outputLost) {
                sendBuffer.flush();
            }
        }
        leave();
    }

    private void beginDrain() {
        if (drain != null) {
            return;
        }
        drain = new InputDrain(loop, gate, () -> endAtLimit(InputDrain.exceeded()));
        reportedWritable = false;
        Objects.requireNonNull(input).inputClosed();
        updateAutoRead();
        countUnfinished();
        if (unfinishedBytes > 0 && gate.isInputAboveMax()) {
            endUnfinished();
        }
    }

    /** Runs a task when a socket has closed and its input is processed, so that it counts towards limits until then. */
    public static void whenFinished(Channel socket, Runnable task) {
        socket.closeFuture().addListener(closed -> {
            if (socket.pipeline().get(NAME) instanceof MqttChannel mqtt && mqtt.hasUnprocessedInput()) {
                mqtt.loop.submit(() -> mqtt.afterDrain(task)); // the socket may close within a call of the broker
            } else {
                task.run();
            }
        });
    }

    private void afterDrain(Runnable task) {
        if (hasUnprocessedInput()) {
            beginDrain();
            Objects.requireNonNull(drain).whenFinished(task);
        } else {
            task.run();
        }
    }

    @Override
    public void channelInactive(ChannelHandlerContext context) {
        socketClosed();
    }

    private void socketClosed() {
        boolean hasFailed = outputLost;
        inactive = true;
        inputClosed = true;
        outputLost = true;
        decodePaused();
        if (hasUnprocessedInput()) {
            beginDrain();
        } else if (hasFailed) { // Netty's epoll transport closes a socket that was reset, despite ALLOW_HALF_CLOSURE
            leaving = true;
            loop.closeThrottle().finish(this::lost);
        } else {
            lost();
        }
    }

    private void lost() {
        if (phase == Phase.LOST) {
            return;
        }
        phase = Phase.LOST;
        discardInput();
        if (drain != null) {
            drain.finish();
        }
        ScheduledFuture<?> timeout = closeTimeout;
        if (timeout != null) {
            timeout.cancel(false);
        }
        sendBuffer.release();
        ClientInput client = input;
        if (client != null) {
            client.lost();
        }
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
        failed(cause);
    }

    /**
     * Closes the connection after an error. Socket and codec errors are caused by the client or the network; any other
     * error is a bug.
     */
    @Override
    public void failed(Throwable cause) {
        if (cause instanceof IOException
                || cause instanceof DecoderException
                || cause instanceof PrematureChannelClosureException) {
            LOG.debug(
                    "connection failed; listener={} remote={} cause={}", listener(), remoteAddress(), cause.toString());
            Throwable error = cause instanceof DecoderException ? cause.getCause() : cause;
            if (error instanceof SSLException && !(error instanceof SslClosedEngineException)) {
                explainClose(ReasonCode.PROTOCOL_ERROR, "the TLS connection failed: " + error.getMessage());
            }
        } else {
            explainClose(ReasonCode.IMPLEMENTATION_SPECIFIC_ERROR, "an internal error occurred; see the node's log");
            LOG.error(
                    "closed a connection after an internal error; listener={} remote={}",
                    listener(),
                    remoteAddress(),
                    cause);
        }
        if (cause instanceof IOException && phase == Phase.OPEN && input != null) {
            socketFailed();
            if (cause instanceof SSLException) { // no further record can be read
                CloseThrottle.closeNow(channel);
            }
            return;
        }
        if (maySend()) {
            phase = Phase.CLOSING;
            discardInput();
            sendBuffer.release();
        }
        leave();
    }

    /**
     * Returns the number of bytes in the write buffer. A packet counts in full until it is completely written to the
     * socket.
     */
    long pendingBytes() {
        ChannelOutboundBuffer buffer = channel.unsafe().outboundBuffer();
        return buffer == null ? 0 : buffer.totalPendingWriteBytes(); // null after the channel is closed
    }

    /** Returns the handler that streams large payloads; null before the first one. */
    @Nullable
    PayloadStream payloadStream() {
        return sendBuffer.payloadStream();
    }

    /** Records that {@link SlowConsumerMonitor} has stopped watching this connection. */
    void unwatched() {
        waits = false;
    }

    public Channel channel() {
        return channel;
    }

    /** Returns the number of buffered bytes of an incomplete packet. */
    int heldBytes() {
        return receiveBuffer.heldBytes();
    }

    /** Makes the connection respond to its CONNECT with Server Busy. */
    public void refuseAsBusy() {
        Objects.requireNonNull(connectInspector).refuseAsBusy();
    }

    /** Refuses the client if its CONNECT would make it anonymous, because it is a foreign web page. */
    public void refuseIfAnonymous(UpgradeRefusal refusal) {
        if (connectInspector != null) { // otherwise the connection has closed
            connectInspector.refuseIfAnonymous(refusal);
        }
    }

    /** Records the certificate that the TLS handshake has rejected, so that the refusal has the client's name. */
    public void certificateRejected(X509Certificate certificate) {
        Objects.requireNonNull(connectInspector).certificateRejected(certificate);
    }

    @Override
    public RevealedName revealedName() {
        return connectInspector == null ? RevealedName.NONE : connectInspector.revealedName(decoder.clientId());
    }

    /** Returns whether the client has not sent a packet yet. */
    public boolean isHalfOpen() {
        return halfOpen;
    }

    /** Returns whether this connection holds any buffers. */
    boolean holdsMemory() {
        return receiveBuffer.holdsMemory() || sendBuffer.holdsMemory();
    }

    @Override
    public String remoteAddress() {
        return settings.socket() == null ? text(remote) : UnixSocket.CLIENT_ADDRESS;
    }

    @Override
    public String localAddress() {
        return settings.socket() == null
                ? text(channel.localAddress())
                : settings.hosts().get(0);
    }

    static String text(@Nullable SocketAddress address) {
        return address instanceof InetSocketAddress ip ? NetUtil.toSocketAddressString(ip) : "unknown";
    }

    public SocketAddress remote() {
        return remote;
    }

    /** Applies the client address and certificate name from a PROXY protocol header. */
    public void applyProxyHeader(ProxyProtocolDecoder.Origin origin) {
        if (origin.address() != null) {
            remote = origin.address();
        }
        certifiedName = settings.proxiedIdentity() == null ? null : origin.certifiedName();
    }

    @Override
    public @Nullable String certifiedName() {
        return certifiedName;
    }

    @Override
    public @Nullable X509Certificate certificate() {
        TlsSettings tls = settings.tls();
        return tls == null || tls.authorities() == null ? null : PeerCertificates.certificate(channel);
    }

    @Override
    public @Nullable String certificateRevocation() {
        TlsSettings tls = settings.tls();
        if (tls == null || tls.authorities() == null) {
            return null;
        }
        X509Certificate[] chain = PeerCertificates.chain(channel);
        return chain == null ? null : tls.revocation().check(chain);
    }

    @Override
    public String listener() {
        return settings.name();
    }
}
