package io.covey.wire.websocket;

import io.covey.protocol.ReasonCode;
import io.covey.wire.channel.MqttChannel;
import io.covey.wire.loop.CloseThrottle;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelDuplexHandler;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelPromise;
import io.netty.handler.codec.http.websocketx.BinaryWebSocketFrame;
import io.netty.handler.codec.http.websocketx.CloseWebSocketFrame;
import io.netty.handler.codec.http.websocketx.PongWebSocketFrame;
import io.netty.handler.codec.http.websocketx.WebSocketCloseStatus;
import io.netty.util.ReferenceCountUtil;
import io.netty.util.concurrent.PromiseNotifier;
import java.nio.charset.StandardCharsets;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Converts between WebSocket frames (RFC 6455, 5) and a stream of bytes. A frame may hold any number of packets
 * [MQTT-6.0.0-2], so its payload is passed on as it arrives, and its size has no limit. Netty's decoder buffers whole
 * frames. Confined to the connection's event loop.
 */
final class WebSocketStream extends ChannelDuplexHandler {
    private static final int CONTINUATION = 0;
    private static final int TEXT = 1;
    private static final int BINARY = 2;
    private static final int CLOSE = 8;
    private static final int PING = 9;
    private static final int PONG = 10;

    private static final int FINAL = 0x80;
    private static final int RESERVED = 0x70;
    private static final int OPCODE = 0x0F;
    private static final int MASKED = 0x80;

    /** The largest length in the second byte, and of a control frame. */
    private static final int SHORT_LENGTH_MAX = 125;

    private static final int LENGTH_IN_TWO_BYTES = 126;
    private static final int STATUS_CODE_MAX = 4_999;

    private final MqttChannel mqtt;
    private Field field = Field.TYPE;

    /** The bytes that the extended length or the mask still lacks. */
    private int missing;

    private int opcode;
    private long payloadLeft;

    /** The masking key, rotated so that its highest byte applies to the next byte of the payload. */
    private int mask;

    private boolean expectsContinuation;

    /** The payload of the ping or close frame that is being read. */
    private byte @Nullable [] control;

    /** The payload of the latest ping, while its pong waits for {@link #lastPong}. */
    private byte @Nullable [] unansweredPing;

    private @Nullable ChannelFuture lastPong;

    /** The write of this side's close frame, which no other frame may follow. */
    private @Nullable ChannelFuture sentClose;

    /** What the next byte belongs to. */
    private enum Field {
        TYPE,
        LENGTH,
        EXTENDED_LENGTH,
        MASK,
        PAYLOAD,
        /** The input has ended with a close frame or an error. */
        NONE
    }

    WebSocketStream(MqttChannel mqtt) {
        this.mqtt = mqtt;
    }

    /** Unmasks the data and moves it over the headers, so that one read stays one buffer. */
    @Override
    public void channelRead(ChannelHandlerContext context, Object message) {
        ByteBuf bytes = (ByteBuf) message;
        boolean wasOpen = field != Field.NONE;
        int start = bytes.readerIndex();
        int end = start;
        String error = null;
        while (field != Field.NONE && bytes.isReadable()) {
            if (field == Field.PAYLOAD) {
                end = readPayload(bytes, end);
            } else {
                error = readHeader(bytes.readUnsignedByte());
            }
            if (error != null) {
                field = Field.NONE;
            } else if (field == Field.PAYLOAD && payloadLeft == 0) {
                endFrame(context);
            }
        }
        if (end > start) {
            context.fireChannelRead(bytes.setIndex(start, end));
        } else {
            bytes.release();
        }
        if (error != null) {
            mqtt.closeForFrame(
                    opcode == TEXT ? WebSocketCloseStatus.INVALID_MESSAGE_TYPE : WebSocketCloseStatus.PROTOCOL_ERROR,
                    "the client sent " + error);
        } else if (wasOpen && field == Field.NONE) {
            respondToClose(context, Objects.requireNonNull(control));
        }
    }

    /** Completes the closing handshake (RFC 6455, 5.5.1). The socket closes once it has taken the response. */
    private void respondToClose(ChannelHandlerContext context, byte[] payload) {
        WebSocketCloseStatus violation = closeViolation(payload);
        if (violation != null) {
            mqtt.explainClose(ReasonCode.PROTOCOL_ERROR, "the client sent an invalid WebSocket close frame");
        }
        mqtt.endTurn(); // the responses to the packets before the close frame
        ChannelFuture response =
                sendClose(context, violation != null ? new CloseWebSocketFrame(violation) : echo(payload));
        if (!response.isDone()) {
            mqtt.endBeforeSocket();
        }
        response.addListener(written -> CloseThrottle.closeNow(context.channel()));
    }

    /** Returns the status that rejects the payload of a close frame, or null if it is valid (RFC 6455, 7.4 and 8.1). */
    private static @Nullable WebSocketCloseStatus closeViolation(byte[] payload) {
        if (payload.length == 0) {
            return null;
        }
        ByteBuf bytes = Unpooled.wrappedBuffer(payload);
        int code = payload.length < Short.BYTES ? 0 : bytes.readUnsignedShort();
        if (code > STATUS_CODE_MAX || !WebSocketCloseStatus.isValidStatusCode(code)) {
            return WebSocketCloseStatus.PROTOCOL_ERROR;
        }
        return ByteBufUtil.isText(bytes, StandardCharsets.UTF_8) ? null : WebSocketCloseStatus.INVALID_PAYLOAD_DATA;
    }

    /** Returns a close frame with the client's status code, if it has sent one. */
    private static CloseWebSocketFrame echo(byte[] payload) {
        return new CloseWebSocketFrame(
                true, 0, Unpooled.wrappedBuffer(payload, 0, Math.min(payload.length, Short.BYTES)));
    }

    /** Sends the frame unless a close frame has been sent, and returns the write of the first one. */
    private ChannelFuture sendClose(ChannelHandlerContext context, CloseWebSocketFrame frame) {
        if (sentClose != null) {
            frame.release();
            return sentClose;
        }
        ChannelPromise written = context.newPromise();
        sentClose = written; // before any write, whose listeners may run immediately
        sendPong(context);
        return context.writeAndFlush(frame, written);
    }

    /** Returns what is wrong with the frame, or null. */
    private @Nullable String readHeader(int next) {
        if (field == Field.TYPE) {
            field = Field.LENGTH;
            return readType(next);
        }
        if (field == Field.LENGTH) {
            return readLength(next);
        }
        if (field == Field.EXTENDED_LENGTH) {
            payloadLeft = (payloadLeft << Byte.SIZE) | next;
            if (--missing == 0) {
                expect(Field.MASK, Integer.BYTES);
            }
            return payloadLeft < 0 ? "a WebSocket frame with a negative length" : null;
        }
        mask = (mask << Byte.SIZE) | next;
        field = --missing == 0 ? Field.PAYLOAD : field;
        return null;
    }

    private @Nullable String readType(int first) {
        opcode = first & OPCODE;
        boolean isFinal = (first & FINAL) != 0;
        if ((first & RESERVED) != 0) {
            return "a WebSocket frame with reserved bits, such as a compressed one";
        }
        if (opcode == BINARY || opcode == CONTINUATION) {
            boolean isInOrder = expectsContinuation == (opcode == CONTINUATION);
            expectsContinuation = !isFinal;
            return isInOrder ? null : "the fragments of a WebSocket message in a wrong order";
        }
        if (opcode == CLOSE || opcode == PING || opcode == PONG) {
            return isFinal ? null : "a fragmented WebSocket control frame";
        }
        return opcode == TEXT
                ? "a WebSocket text frame, but MQTT requires binary frames" // [MQTT-6.0.0-1]
                : "a WebSocket frame with the unknown opcode " + opcode;
    }

    private @Nullable String readLength(int second) {
        int length = second & ~MASKED;
        if ((second & MASKED) == 0) {
            return "an unmasked WebSocket frame";
        }
        if (length <= SHORT_LENGTH_MAX) {
            payloadLeft = length;
            control = opcode == PING || opcode == CLOSE ? new byte[length] : null;
            expect(Field.MASK, Integer.BYTES);
            return null;
        }
        expect(Field.EXTENDED_LENGTH, length == LENGTH_IN_TWO_BYTES ? Short.BYTES : Long.BYTES);
        return opcode >= CLOSE ? "a WebSocket control frame that is too large" : null;
    }

    private void expect(Field next, int bytes) {
        field = next;
        missing = bytes;
    }

    /** Appends the available data of the frame to that of this read, and returns the new end of the data. */
    private int readPayload(ByteBuf bytes, int end) {
        int length = (int) Math.min(payloadLeft, bytes.readableBytes());
        long wideMask = ((long) mask << Integer.SIZE) | Integer.toUnsignedLong(mask);
        int done = 0;
        for (; length - done >= Long.BYTES; done += Long.BYTES) {
            bytes.setLong(end + done, bytes.readLong() ^ wideMask);
        }
        for (; done < length; done++) {
            mask = Integer.rotateLeft(mask, Byte.SIZE);
            bytes.setByte(end + done, bytes.readByte() ^ mask);
        }
        if (control != null) {
            bytes.getBytes(end, control, control.length - (int) payloadLeft, length);
        }
        payloadLeft -= length;
        return opcode >= CLOSE ? end : end + length;
    }

    private void endFrame(ChannelHandlerContext context) {
        if (opcode == CLOSE) {
            field = Field.NONE;
            return;
        }
        if (opcode == PING && sentClose == null) {
            respondToPing(context);
        }
        control = null;
        field = Field.TYPE;
    }

    /**
     * Responds even while the output is full. Pongs would then pile up, so one waits for the previous one, and responds
     * only to the latest ping (RFC 6455, 5.5.3).
     */
    private void respondToPing(ChannelHandlerContext context) {
        boolean isWaiting = unansweredPing != null;
        unansweredPing = control;
        if (isWaiting) {
            return;
        }
        if (lastPong == null || lastPong.isDone() || context.channel().isWritable()) {
            sendPong(context);
        } else {
            // Deferred, because the listener may run inside a flush of the socket or the TLS handler.
            lastPong.addListener(written -> context.executor().execute(() -> sendPong(context)));
        }
    }

    private void sendPong(ChannelHandlerContext context) {
        byte[] payload = unansweredPing;
        unansweredPing = null;
        if (payload != null) {
            lastPong = context.writeAndFlush(new PongWebSocketFrame(Unpooled.wrappedBuffer(payload)));
        }
    }

    @Override
    @SuppressWarnings("FutureReturnValueIgnored") // the caller has the promise
    public void write(ChannelHandlerContext context, Object message, ChannelPromise promise) {
        if (message instanceof CloseWebSocketFrame frame) {
            PromiseNotifier.cascade(false, sendClose(context, frame), promise);
        } else if (sentClose != null) {
            ReferenceCountUtil.release(message);
            promise.trySuccess();
        } else {
            context.write(message instanceof ByteBuf bytes ? new BinaryWebSocketFrame(bytes) : message, promise);
        }
    }

    /** Aborts the connection. An orderly close has sent its close frame before. */
    @Override
    @SuppressWarnings("FutureReturnValueIgnored") // the caller has the promise
    public void close(ChannelHandlerContext context, ChannelPromise promise) {
        if (sentClose == null && context.channel().isActive()) {
            sendClose(context, new CloseWebSocketFrame(WebSocketCloseStatus.ENDPOINT_UNAVAILABLE));
        }
        context.close(promise);
    }
}
