package io.covey.wire.websocket;

import io.covey.wire.channel.AnonymousClients;
import io.covey.wire.channel.ConnectDeadlines;
import io.covey.wire.channel.ConnectionGate;
import io.covey.wire.channel.MqttChannel;
import io.covey.wire.channel.ProxyProtocolDecoder;
import io.covey.wire.channel.UpgradeRefusal;
import io.covey.wire.loop.CloseThrottle;
import io.covey.wire.settings.ForwardedHeader;
import io.covey.wire.settings.ListenerSettings;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.DecoderException;
import io.netty.handler.codec.http.DefaultFullHttpRequest;
import io.netty.handler.codec.http.DefaultFullHttpResponse;
import io.netty.handler.codec.http.FullHttpRequest;
import io.netty.handler.codec.http.FullHttpResponse;
import io.netty.handler.codec.http.HttpDecoderConfig;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpHeaderValues;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpRequestDecoder;
import io.netty.handler.codec.http.HttpResponseEncoder;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.HttpUtil;
import io.netty.handler.codec.http.HttpVersion;
import io.netty.handler.codec.http.QueryStringDecoder;
import io.netty.handler.codec.http.websocketx.WebSocket13FrameEncoder;
import io.netty.handler.codec.http.websocketx.WebSocketHandshakeException;
import io.netty.handler.codec.http.websocketx.WebSocketServerHandshaker13;
import io.netty.handler.codec.http.websocketx.WebSocketVersion;
import io.netty.util.ReferenceCountUtil;
import io.vertx.mqtt.MqttServerOptions;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Reads the HTTP request of a WebSocket connection. After an MQTT upgrade on one of the listener's paths, it replaces
 * itself with {@link WebSocketStream}, which also gets the bytes that have followed the request. Any other request gets an
 * HTTP error with an explanation, and the connection is closed.
 */
public final class WebSocketUpgrade extends HttpRequestDecoder {
    /** The maximum size of the request line and headers, which may carry tokens and cookies. */
    static final int REQUEST_BYTES_MAX = 32 << 10;

    /** The drafts 7 and 8 have the frames of RFC 6455. */
    private static final Set<String> VERSIONS = Set.of("7", "8", "13");

    private static final Pattern SCHEME_AND_AUTHORITY = Pattern.compile("(?i)^(?:http|ws)s?://[^/]*");

    private static final Set<String> SUB_PROTOCOLS =
            Set.copyOf(List.of(MqttServerOptions.MQTT_SUBPROTOCOL_CSV_LIST.split(", ")));

    /** Netty writes these names in lower case, and some embedded clients compare them literally. */
    private static final List<String> HEADER_NAMES = List.of(
            "Upgrade",
            "Connection",
            "Sec-WebSocket-Accept",
            "Sec-WebSocket-Protocol",
            "Sec-WebSocket-Version",
            "Content-Type",
            "Content-Length");

    private final ListenerSettings settings;
    private final ConnectionGate gate;
    private final MqttChannel mqtt;

    /** How many bytes of the request have been searched for its end. */
    private int searched;

    private boolean isOver;

    /** @param mqtt handles the connection after the upgrade */
    public WebSocketUpgrade(ListenerSettings settings, ConnectionGate gate, MqttChannel mqtt) {
        super(new HttpDecoderConfig().setMaxInitialLineLength(REQUEST_BYTES_MAX).setMaxHeaderSize(REQUEST_BYTES_MAX));
        this.settings = settings;
        this.gate = gate;
        this.mqtt = mqtt;
    }

    /** Parses the request only when it is complete, because parsed headers take many times their size. */
    @Override
    protected void decode(ChannelHandlerContext context, ByteBuf in, List<Object> out) throws Exception {
        if (isOver) {
            in.skipBytes(in.readableBytes());
        } else if (searched == 0 && isLineBreak(in.getByte(in.readerIndex()))) {
            in.skipBytes(1); // empty lines may precede a request (RFC 9112, 2.2)
        } else if (!startsWithMethod(in)) {
            refuse(context, UpgradeRefusal.noHttp());
        } else if (isComplete(in)) {
            List<Object> parts = new ArrayList<>(2);
            super.decode(context, in, parts);
            parts.forEach(ReferenceCountUtil::release);
            if (!parts.isEmpty() && parts.get(0) instanceof HttpRequest request) {
                respond(context, request);
            } else {
                refuse(context, UpgradeRefusal.noHttp());
            }
        } else if (in.readableBytes() >= REQUEST_BYTES_MAX) {
            refuse(context, UpgradeRefusal.tooLarge(REQUEST_BYTES_MAX));
        } else {
            mqtt.holdRequest(in.readableBytes());
        }
    }

    @Override
    protected void decodeLast(ChannelHandlerContext context, ByteBuf in, List<Object> out) {
        end(); // decode has seen all bytes
        CloseThrottle.closeNow(context.channel());
    }

    private static boolean isLineBreak(byte next) {
        return next == '\r' || next == '\n';
    }

    /** MQTT and TLS start with other bytes, and would wait for a response until the deadline. */
    private static boolean startsWithMethod(ByteBuf in) {
        byte first = in.getByte(in.readerIndex());
        return first >= 'A' && first <= 'Z';
    }

    private boolean isComplete(ByteBuf in) {
        for (int end = Math.min(in.readableBytes(), REQUEST_BYTES_MAX); searched < end; searched++) {
            int at = in.readerIndex() + searched;
            if (searched > 1
                    && in.getByte(at) == '\n'
                    && in.getByte(in.getByte(at - 1) == '\r' ? at - 2 : at - 1) == '\n') {
                return true;
            }
        }
        return false;
    }

    @Override
    public void userEventTriggered(ChannelHandlerContext context, Object event) throws Exception {
        if (event != ConnectDeadlines.Event.EXPIRED) {
            super.userEventTriggered(context, event);
        } else if (isOver) {
            CloseThrottle.closeNow(context.channel());
        } else {
            refuse(context, UpgradeRefusal.timedOut());
        }
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
        if (!isOver && cause instanceof DecoderException) {
            gate.refusedBeforeMqtt(
                    mqtt,
                    "websocket_request",
                    "the upgrade request cannot be read: " + cause.getMessage(),
                    "Check the client, and any proxy");
        }
        isOver = true;
        mqtt.failed(cause);
    }

    private void respond(ChannelHandlerContext context, HttpRequest request) {
        UpgradeRefusal refusal = refusal(request);
        ForwardedHeader forwarded = settings.forwarded();
        if (refusal == null && forwarded != null && forwarded.trusts(mqtt.remote())) {
            InetSocketAddress client = forwarded.client(request.headers().getAll(forwarded.name()));
            if (client == null) { // the proxy's own address may have privileges
                refusal = UpgradeRefusal.notForwarded(forwarded, settings);
            } else if (!admit(client)) {
                end();
                CloseThrottle.closeNow(context.channel());
                return;
            }
        }
        if (refusal != null) {
            refuse(context, refusal);
            return;
        }
        try {
            send(context, new Handshaker().accept(request));
        } catch (WebSocketHandshakeException invalid) {
            refuse(
                    context,
                    UpgradeRefusal.invalid(HttpResponseStatus.BAD_REQUEST, String.valueOf(invalid.getMessage())));
            return;
        }
        end();
        context.pipeline()
                .addLast(new WebSocket13FrameEncoder(false), new WebSocketStream(mqtt))
                .addLast(MqttChannel.NAME, mqtt)
                .remove(this);
    }

    private void end() {
        isOver = true;
        mqtt.holdRequest(0);
    }

    private void refuse(ChannelHandlerContext context, UpgradeRefusal refusal) {
        end();
        gate.notUpgraded(mqtt, refusal);
        send(context, answer(refusal));
        CloseThrottle.closeNow(context.channel()); // the socket's buffer is empty, so it has taken the response
    }

    private static void send(ChannelHandlerContext context, FullHttpResponse response) {
        capitalize(response);
        HttpResponseEncoder encoder = new HttpResponseEncoder();
        context.pipeline().addBefore(context.name(), null, encoder);
        var unused = context.writeAndFlush(response);
        if (context.pipeline().context(encoder) != null) {
            context.pipeline().remove(encoder);
        }
    }

    /** Gives access to Netty's response, without its frame decoder, which buffers whole frames. */
    private static final class Handshaker extends WebSocketServerHandshaker13 {
        Handshaker() {
            super("", MqttServerOptions.MQTT_SUBPROTOCOL_CSV_LIST, false, 0);
        }

        FullHttpResponse accept(HttpRequest request) {
            FullHttpRequest full = new DefaultFullHttpRequest(
                    request.protocolVersion(), request.method(), request.uri(), Unpooled.EMPTY_BUFFER);
            full.headers().set(request.headers()).set(HttpHeaderNames.UPGRADE, HttpHeaderValues.WEBSOCKET);
            full.headers()
                    .set(
                            HttpHeaderNames.SEC_WEBSOCKET_PROTOCOL,
                            String.join(",", request.headers().getAll(HttpHeaderNames.SEC_WEBSOCKET_PROTOCOL)));
            return newHandshakeResponse(full, null);
        }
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
            response.headers()
                    .set(HttpHeaderNames.UPGRADE, HttpHeaderValues.WEBSOCKET)
                    .set(HttpHeaderNames.SEC_WEBSOCKET_VERSION, WebSocketVersion.V13.toHttpHeaderValue());
        }
        return response;
    }

    private @Nullable UpgradeRefusal refusal(HttpRequest request) {
        if (request.decoderResult().isFailure()) {
            return UpgradeRefusal.noHttp();
        }
        if (HttpUtil.getContentLength(request, 0L) > 0 || HttpUtil.isTransferEncodingChunked(request)) {
            return UpgradeRefusal.invalid(HttpResponseStatus.REQUEST_ENTITY_TOO_LARGE, "it has a body");
        }
        if (!request.method().equals(HttpMethod.GET)) {
            return UpgradeRefusal.noUpgrade(HttpResponseStatus.BAD_REQUEST);
        }
        String path = path(request.uri());
        if (!isServed(path) && !isServed(decoded(path))) {
            return UpgradeRefusal.path(path, settings);
        }
        if (!request.headers()
                .containsValue(HttpHeaderNames.UPGRADE, HttpHeaderValues.WEBSOCKET, /* ignoreCase= */ true)) {
            return UpgradeRefusal.noUpgrade(HttpResponseStatus.UPGRADE_REQUIRED);
        }
        if (!VERSIONS.contains(request.headers().get(HttpHeaderNames.SEC_WEBSOCKET_VERSION, ""))) {
            return UpgradeRefusal.invalid(HttpResponseStatus.UPGRADE_REQUIRED, "its Sec-WebSocket-Version is not 13");
        }
        String origin = request.headers().get(HttpHeaderNames.ORIGIN);
        if (origin != null && !admits(origin, RequestOrigin.of(request.headers()))) {
            return UpgradeRefusal.origin(origin, settings);
        }
        return offersMqtt(request) ? null : UpgradeRefusal.subProtocol();
    }

    /** Returns the path of a request target, which may be an absolute URI (RFC 6455, 4.1). */
    private static String path(String target) {
        int query = target.indexOf('?');
        String path = SCHEME_AND_AUTHORITY
                .matcher(query < 0 ? target : target.substring(0, query))
                .replaceFirst("");
        return path.isEmpty() ? "/" : path;
    }

    /** Resolves percent-encoding. Returns an invalid path as it is. */
    private static String decoded(String path) {
        try {
            return new QueryStringDecoder(path).path();
        } catch (IllegalArgumentException invalid) {
            return path;
        }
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
    private static boolean offersMqtt(HttpRequest request) {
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
