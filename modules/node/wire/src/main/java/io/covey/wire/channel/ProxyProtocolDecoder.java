package io.covey.wire.channel;

import io.covey.wire.loop.CloseThrottle;
import io.covey.wire.settings.ListenerSettings;
import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelPipeline;
import io.netty.channel.socket.ChannelInputShutdownEvent;
import io.netty.handler.codec.DecoderException;
import io.netty.handler.codec.haproxy.HAProxyMessage;
import io.netty.handler.codec.haproxy.HAProxyMessageDecoder;
import io.netty.handler.codec.haproxy.HAProxySSLTLV;
import io.netty.handler.codec.haproxy.HAProxyTLV;
import io.netty.util.ReferenceCountUtil;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Reads the PROXY protocol header (version 1 or 2), in which a proxy sends the client's address. Accepts the header
 * only from the listener's trusted proxies. TLS, WebSocket and MQTT start after the header.
 */
public final class ProxyProtocolDecoder extends HAProxyMessageDecoder {
    /** The pipeline name of the handler that receives the decoded header. Later handlers are added after it. */
    public static final String RESULT = "proxyAddress";

    private final ListenerSettings settings;
    private final ConnectionGate gate;
    private final MqttChannel mqtt;
    private final Consumer<Origin> next;
    private boolean begun;
    private boolean refused;

    /**
     * The client information from a PROXY protocol header.
     *
     * @param address null for the proxy's own connections, such as health checks
     * @param certifiedName the common name of a client certificate that the proxy has verified, or null
     */
    public record Origin(
            @Nullable InetSocketAddress address, @Nullable String certifiedName) {
        private static Origin of(HAProxyMessage header) {
            InetSocketAddress address = switch (header.proxiedProtocol().addressFamily()) {
                case AF_IPv4, AF_IPv6 -> new InetSocketAddress(header.sourceAddress(), header.sourcePort());
                case AF_UNIX, AF_UNSPEC -> null;
            };
            for (HAProxyTLV part : header.tlvs()) {
                if (part instanceof HAProxySSLTLV tls && tls.verify() == 0 && hasCertificate(tls)) {
                    return new Origin(address, commonName(tls));
                }
            }
            return new Origin(address, null);
        }

        private static boolean hasCertificate(HAProxySSLTLV tls) {
            return tls.isPP2ClientCertConn() || tls.isPP2ClientCertSess();
        }

        private static @Nullable String commonName(HAProxySSLTLV tls) {
            for (HAProxyTLV part : tls.encapsulatedTLVs()) {
                if (part.type() == HAProxyTLV.Type.PP2_TYPE_SSL_CN) {
                    String name = part.content().toString(StandardCharsets.UTF_8);
                    return name.isEmpty() ? null : name;
                }
            }
            return null;
        }
    }

    /** @param next continues setting up the connection after the header */
    private ProxyProtocolDecoder(
            ListenerSettings settings, ConnectionGate gate, MqttChannel mqtt, Consumer<Origin> next) {
        this.mqtt = mqtt;
        this.settings = settings;
        this.gate = gate;
        this.next = next;
    }

    /** Adds this handler at the head of a pipeline. The handler removes itself after it has read the header. */
    public static void readFirst(
            MqttChannel mqtt, ListenerSettings settings, ConnectionGate gate, Consumer<Origin> next) {
        ChannelPipeline pipeline = mqtt.channel().pipeline();
        ProxyProtocolDecoder header = new ProxyProtocolDecoder(settings, gate, mqtt, next);
        pipeline.addFirst(RESULT, header.new Result());
        pipeline.addFirst("proxyHeader", header);
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object message) throws Exception {
        if (!begun && message instanceof ByteBuf bytes && bytes.isReadable()) {
            begun = true;
            checkFirstByte(context, bytes.getByte(bytes.readerIndex()));
        }
        if (refused) {
            ReferenceCountUtil.release(message);
        } else {
            super.channelRead(context, message);
        }
    }

    /**
     * Checks the peer address and the first byte. Otherwise the decoder would keep waiting for a header that a
     * non-proxy never sends.
     */
    private void checkFirstByte(ChannelHandlerContext context, byte first) {
        String key = "listeners." + settings.name();
        if (!(context.channel().remoteAddress() instanceof InetSocketAddress peer) || !isProxy(peer.getAddress())) {
            refuse(
                    context,
                    "the peer is not a trusted proxy of this listener",
                    "Connect through the proxy, or add the address to " + key + ".proxy-addresses");
        } else if (first != 'P' && first != '\r') {
            refuse(
                    context,
                    "the PROXY protocol header is missing",
                    "Configure the proxy to send it (send-proxy-v2 in HAProxy), or turn off " + key
                            + ".proxy-protocol");
        }
    }

    private boolean isProxy(InetAddress address) {
        return settings.proxies().contains(address);
    }

    private void refuse(ChannelHandlerContext context, String why, String remedy) {
        refused = true;
        gate.refusedBeforeMqtt(mqtt, "proxy_protocol", why, remedy);
        CloseThrottle.closeNow(context.channel());
    }

    /** Receives the decoded header or the decoding error. */
    private final class Result extends ChannelInboundHandlerAdapter {
        @Override
        public void channelRead(ChannelHandlerContext context, Object message) {
            if (message instanceof HAProxyMessage header) {
                Origin origin = Origin.of(header);
                header.release();
                next.accept(origin);
                context.pipeline().remove(this);
            } else {
                context.fireChannelRead(message);
            }
        }

        @Override
        public void userEventTriggered(ChannelHandlerContext context, Object event) {
            if (event == ConnectDeadlines.Event.EXPIRED) {
                refuse(
                        context,
                        "the PROXY protocol header did not arrive in time",
                        "Check the proxy, or raise mqtt.connect-timeout");
            } else if (event == ChannelInputShutdownEvent.INSTANCE) {
                CloseThrottle.closeNow(context.channel());
            } else {
                context.fireUserEventTriggered(event);
            }
        }

        @Override
        public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
            if (!refused && cause instanceof DecoderException) {
                refuse(context, "the PROXY protocol header is malformed", "Check that the proxy sends version 1 or 2");
            } else {
                context.fireExceptionCaught(cause);
            }
        }
    }
}
