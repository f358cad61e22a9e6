package io.covey.wire.websocket;

import io.covey.wire.channel.AnonymousClients;
import io.covey.wire.channel.ConnectionGate;
import io.covey.wire.channel.MqttChannel;
import io.covey.wire.channel.ProxyProtocolDecoder;
import io.covey.wire.channel.UpgradeRefusal;
import io.covey.wire.loop.CloseThrottle;
import io.covey.wire.settings.ForwardedHeader;
import io.covey.wire.settings.ListenerSettings;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelDuplexHandler;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelPromise;
import io.netty.handler.codec.http.DefaultFullHttpResponse;
import io.netty.handler.codec.http.FullHttpRequest;
import io.netty.handler.codec.http.FullHttpResponse;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpHeaderValues;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.HttpVersion;
import io.netty.util.ReferenceCountUtil;
import io.netty.util.concurrent.ScheduledFuture;
import io.vertx.mqtt.MqttServerOptions;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Validates the HTTP request of a WebSocket connection. An MQTT upgrade on one of the listener's paths is passed to
 * Netty. Any other request gets an HTTP error with an explanation, and the connection is closed. The connection is also
 * closed if no request arrives in time.
 */
public final class WebSocketUpgrade extends ChannelDuplexHandler {
    /**
     * The only path that Netty's upgrade handler accepts, as configured by vertx-mqtt. It also rejects a query string.
     */
    private static final String CODEC_PATH = "/mqtt";

    private static final long TIMEOUT_MILLIS = 10_000;
    private static final Set<String> SUB_PROTOCOLS =
            Set.copyOf(List.of(MqttServerOptions.MQTT_SUBPROTOCOL_CSV_LIST.split(", ")));

    /** Netty writes these names in lower case, and some embedded clients compare them literally. */
    private static final List<String> HEADER_NAMES = List.of(
            "Upgrade",
            "Connection",
            "Sec-WebSocket-Accept",
            "Sec-WebSocket-Protocol",
            "Sec-WebSocket-Extensions",
            "Sec-WebSocket-Version",
            "Content-Type",
            "Content-Length");

    private final ListenerSettings settings;
    private final ConnectionGate gate;
    private final MqttChannel mqtt;
    private @Nullable ScheduledFuture<?> timeout;

    /** @param mqtt handles the connection after the upgrade */
    public WebSocketUpgrade(ListenerSettings settings, ConnectionGate gate, MqttChannel mqtt) {
        this.settings = settings;
        this.gate = gate;
        this.mqtt = mqtt;
    }

    @Override
    public void handlerAdded(ChannelHandlerContext context) {
        timeout = context.executor()
                .schedule(() -> CloseThrottle.closeNow(context.channel()), TIMEOUT_MILLIS, TimeUnit.MILLISECONDS);
    }

    @Override
    public void handlerRemoved(ChannelHandlerContext context) {
        ScheduledFuture<?> pending = timeout;
        if (pending != null) {
            pending.cancel(false);
        }
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object message) {
        if (message instanceof FullHttpRequest request) {
            UpgradeRefusal refusal = refusal(request);
            ForwardedHeader forwarded = settings.forwarded();
            if (refusal == null && forwarded != null && forwarded.trusts(mqtt.remote())) {
                InetSocketAddress client = forwarded.client(request.headers().getAll(forwarded.name()));
                if (client == null) { // the proxy's own address may have privileges
                    refusal = UpgradeRefusal.notForwarded(forwarded, settings);
                } else if (!admit(client)) {
                    request.release();
                    CloseThrottle.closeNow(context.channel());
                    return;
                }
            }
            if (refusal == null) {
                request.setUri(CODEC_PATH);
                context.fireChannelRead(message);
                context.pipeline().replace(this, "pings", WebSocketPingFilter.LIMIT);
                return;
            }
            gate.notUpgraded(settings.name(), mqtt.remoteAddress(), refusal);
            context.writeAndFlush(answer(refusal)).addListener(ChannelFutureListener.CLOSE);
        }
        ReferenceCountUtil.release(message);
    }

    @Override
    @SuppressWarnings("FutureReturnValueIgnored") // the caller has the promise
    public void write(ChannelHandlerContext context, Object message, ChannelPromise promise) {
        if (message instanceof FullHttpResponse response) {
            capitalize(response);
        }
        context.write(message, promise);
    }

    private static void capitalize(FullHttpResponse response) {
        if (response.status().equals(HttpResponseStatus.SWITCHING_PROTOCOLS)) {
            response.headers().set(HttpHeaderNames.CONNECTION, "Upgrade");
        }
        for (String name : HEADER_NAMES) {
            response.headers().set(name, response.headers().getAll(name));
        }
    }

    /** Adopts the address that a proxy has forwarded. Returns false if that address has reached a limit. */
    private boolean admit(InetSocketAddress client) {
        mqtt.applyProxyHeader(new ProxyProtocolDecoder.Origin(client, null));
        return gate.enter(settings.name(), client, mqtt.channel());
    }

    private static FullHttpResponse answer(UpgradeRefusal refusal) {
        ByteBuf text = Unpooled.copiedBuffer(refusal.remedy() + "\n", StandardCharsets.UTF_8);
        FullHttpResponse response = new DefaultFullHttpResponse(HttpVersion.HTTP_1_1, refusal.status(), text);
        response.headers()
                .set(HttpHeaderNames.CONTENT_TYPE, "text/plain; charset=utf-8")
                .set(HttpHeaderNames.CONTENT_LENGTH, text.readableBytes())
                .set(HttpHeaderNames.CONNECTION, HttpHeaderValues.CLOSE);
        if (refusal.status().equals(HttpResponseStatus.UPGRADE_REQUIRED)) {
            response.headers().set(HttpHeaderNames.UPGRADE, HttpHeaderValues.WEBSOCKET);
        }
        capitalize(response);
        return response;
    }

    private @Nullable UpgradeRefusal refusal(FullHttpRequest request) {
        if (request.decoderResult().isFailure()) {
            return UpgradeRefusal.noHttp();
        }
        if (!request.method().equals(HttpMethod.GET)) {
            return UpgradeRefusal.noUpgrade(HttpResponseStatus.BAD_REQUEST);
        }
        String uri = request.uri();
        int query = uri.indexOf('?');
        String path = query < 0 ? uri : uri.substring(0, query);
        if (!isServed(path)) {
            return UpgradeRefusal.path(path, settings);
        }
        if (!request.headers()
                .containsValue(HttpHeaderNames.UPGRADE, HttpHeaderValues.WEBSOCKET, /* ignoreCase= */ true)) {
            return UpgradeRefusal.noUpgrade(HttpResponseStatus.UPGRADE_REQUIRED);
        }
        String origin = request.headers().get(HttpHeaderNames.ORIGIN);
        if (origin != null && !admits(origin, RequestOrigin.of(request.headers()))) {
            return UpgradeRefusal.origin(origin, settings);
        }
        return offersMqtt(request) ? null : UpgradeRefusal.subProtocol();
    }

    /** Returns whether the listener serves this path. Ignores a trailing slash, which some clients append. */
    private boolean isServed(String path) {
        return settings.webSocketPaths().contains(path)
                || path.endsWith("/") && settings.webSocketPaths().contains(path.substring(0, path.length() - 1));
    }

    /** Returns whether the upgrade may continue. A foreign page that is not listed must then authenticate. */
    private boolean admits(String origin, RequestOrigin kind) {
        List<String> allowed = settings.allowedOrigins();
        if (kind == RequestOrigin.PROGRAM || allowed.contains("*")) {
            return true;
        }
        if (!allowed.isEmpty()) {
            return allowed.stream().anyMatch(origin::equalsIgnoreCase);
        }
        if (kind == RequestOrigin.OWN_PAGE) {
            return true;
        }
        mqtt.refuseIfAnonymous(UpgradeRefusal.origin(origin, settings));
        return gate.anonymousClients(settings.name()) != AnonymousClients.ALL;
    }

    /** Returns whether the client offers the subprotocol "mqtt" [MQTT-6.0.0-3], or "mqttv3.1" for MQTT 3.1. */
    private static boolean offersMqtt(FullHttpRequest request) {
        for (String header : request.headers().getAll(HttpHeaderNames.SEC_WEBSOCKET_PROTOCOL)) {
            for (String offered : header.split(",")) {
                if (SUB_PROTOCOLS.contains(offered.trim())) { // [MQTT-6.0.0-4]
                    return true;
                }
            }
        }
        return false;
    }
}
