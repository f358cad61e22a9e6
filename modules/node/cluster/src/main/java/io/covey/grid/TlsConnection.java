package io.covey.grid;

import static com.hazelcast.internal.nio.IOUtil.compactOrClear;

import com.hazelcast.internal.networking.Channel;
import com.hazelcast.internal.networking.ChannelOption;
import com.hazelcast.internal.networking.HandlerStatus;
import com.hazelcast.internal.networking.InboundHandler;
import com.hazelcast.internal.networking.OutboundHandler;
import java.io.EOFException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.security.cert.CertificateException;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLEngineResult;
import javax.net.ssl.SSLEngineResult.HandshakeStatus;
import javax.net.ssl.SSLEngineResult.Status;
import javax.net.ssl.SSLException;

/**
 * Runs the JDK's TLS engine in the pipelines of a member connection. The decoder is the first inbound handler and the
 * encoder the last outbound one. They run on different threads, and wake each other when the handshake needs the other
 * direction. No packet is sent or delivered before the handshake has finished.
 */
final class TlsConnection {
    private final Channel channel;
    private final SSLEngine engine;
    private final ConnectionRejection rejection;
    private final boolean requestedPlaintext;
    private volatile boolean isEstablished;
    private volatile boolean hasReceived;

    /** @param requestedPlaintext whether the other member asked for plaintext, so that it may not support TLS */
    TlsConnection(Channel channel, SSLEngine engine, ConnectionRejection rejection, boolean requestedPlaintext)
            throws SSLException {
        this.channel = channel;
        this.engine = engine;
        this.rejection = rejection;
        this.requestedPlaintext = requestedPlaintext;
        engine.beginHandshake();
    }

    InboundHandler<ByteBuffer, ByteBuffer> decoder() {
        return new Decoder();
    }

    OutboundHandler<ByteBuffer, ByteBuffer> encoder() {
        return new Encoder();
    }

    /** Rejects the connection unless its handshake has finished or it is closed. */
    void timeOut() {
        if (!isEstablished && !channel.isClosed()) {
            rejectIfPlaintext();
            rejection.handshakeFailed("timed out");
        }
    }

    /** A member without encryption never starts the handshake that it is asked for. */
    private void rejectIfPlaintext() {
        if (requestedPlaintext && !hasReceived) {
            rejection.plaintextPeer();
        }
    }

    private synchronized SSLEngineResult wrap(ByteBuffer plaintext, ByteBuffer records) throws SSLException {
        return advanceHandshake(engine.wrap(plaintext, records));
    }

    private synchronized SSLEngineResult unwrap(ByteBuffer records, ByteBuffer plaintext) throws SSLException {
        return advanceHandshake(engine.unwrap(records, plaintext));
    }

    private synchronized boolean needsWrap() {
        return engine.getHandshakeStatus() == HandshakeStatus.NEED_WRAP;
    }

    /** Runs the engine's tasks inline: they take milliseconds and do no I/O. */
    private SSLEngineResult advanceHandshake(SSLEngineResult result) {
        if (result.getHandshakeStatus() == HandshakeStatus.NEED_TASK) {
            for (Runnable task = engine.getDelegatedTask(); task != null; task = engine.getDelegatedTask()) {
                task.run();
            }
        } else if (result.getHandshakeStatus() == HandshakeStatus.FINISHED && !isEstablished) {
            isEstablished = true;
            channel.outboundPipeline().wakeup();
        }
        return result;
    }

    /** Reports a failed handshake. The connection stays open for a moment, so that the encoder can send the alert. */
    private void handleFailure(SSLException failure) throws SSLException {
        String message = String.valueOf(failure.getMessage());
        if (message.contains("Received fatal alert") && message.contains("certificate")) {
            rejection.ownCertificateRejected(); // in TLS 1.3, a client learns this after its own handshake
        } else if (isEstablished) {
            throw failure;
        } else if (failure.getCause() instanceof CertificateException) {
            rejection.untrustedCertificate();
        } else {
            rejection.handshakeFailed(message);
        }
        channel.outboundPipeline().wakeup();
    }

    /** Returns the size of a buffer for the records that carry one full buffer of packets. */
    private int recordBufferBytes(ChannelOption<Integer> packetBufferBytes) {
        return channel.options().getOption(packetBufferBytes)
                + 2 * engine.getSession().getPacketBufferSize();
    }

    private final class Decoder extends InboundHandler<ByteBuffer, ByteBuffer> {
        @Override
        public void handlerAdded() {
            initSrcBuffer(recordBufferBytes(ChannelOption.SO_RCVBUF));
        }

        @Override
        public HandlerStatus onRead() throws IOException {
            if (rejection.isRejected()) {
                return HandlerStatus.BLOCKED;
            }
            src.flip();
            try {
                return decrypt();
            } catch (SSLException failure) {
                handleFailure(failure);
                return HandlerStatus.BLOCKED;
            } finally {
                compactOrClear(src);
            }
        }

        private HandlerStatus decrypt() throws IOException {
            while (src.hasRemaining()) {
                hasReceived = true;
                SSLEngineResult result = unwrap(src, dst);
                if (result.getHandshakeStatus() != HandshakeStatus.NOT_HANDSHAKING && needsWrap()) {
                    channel.outboundPipeline().wakeup();
                }
                if (result.getStatus() == Status.CLOSED) {
                    if (isEstablished) {
                        throw new EOFException("the other side closed the TLS session");
                    }
                    // The encoder found that the handshake has failed. Closing now would discard its alert.
                    return HandlerStatus.BLOCKED;
                } else if (result.getStatus() == Status.BUFFER_OVERFLOW) {
                    return HandlerStatus.DIRTY; // the next handler empties the buffer
                } else if (result.bytesConsumed() == 0 && result.getHandshakeStatus() != HandshakeStatus.NEED_TASK) {
                    break; // the record is incomplete, or the encoder must run first
                }
            }
            return HandlerStatus.CLEAN;
        }

        @Override
        public void interceptError(Throwable error) {
            rejectIfPlaintext();
        }
    }

    private final class Encoder extends OutboundHandler<ByteBuffer, ByteBuffer> {
        private final ByteBuffer noPackets = ByteBuffer.allocate(0);

        @Override
        public void handlerAdded() {
            initDstBuffer(recordBufferBytes(ChannelOption.SO_SNDBUF));
        }

        @Override
        public HandlerStatus onWrite() throws SSLException {
            compactOrClear(dst);
            try {
                return encrypt();
            } catch (SSLException failure) {
                handleFailure(failure);
                return HandlerStatus.BLOCKED;
            } finally {
                dst.flip();
            }
        }

        private HandlerStatus encrypt() throws SSLException {
            while (true) {
                boolean isHandshake = needsWrap();
                if (!isHandshake && !(isEstablished && src.hasRemaining())) {
                    return isEstablished ? HandlerStatus.CLEAN : HandlerStatus.BLOCKED;
                }
                SSLEngineResult result = wrap(isHandshake ? noPackets : src, dst);
                if (isHandshake) {
                    channel.inboundPipeline().wakeup(); // records may be waiting in the decoder's buffer
                }
                if (result.getStatus() == Status.BUFFER_OVERFLOW) {
                    return HandlerStatus.DIRTY;
                } else if (result.getStatus() == Status.CLOSED) {
                    return HandlerStatus.BLOCKED; // the connection is about to be closed
                } else if (result.bytesProduced() == 0) {
                    // A new packet does not resume a blocked pipeline, so only the handshake may block it.
                    return isEstablished ? HandlerStatus.DIRTY : HandlerStatus.BLOCKED;
                }
            }
        }
    }
}
