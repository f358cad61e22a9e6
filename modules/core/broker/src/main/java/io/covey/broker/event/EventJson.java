package io.covey.broker.event;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.covey.broker.publish.SinkInput;
import io.covey.bucket.model.event.ClientDetails;
import io.covey.bucket.model.event.ClientEvent;
import io.covey.bucket.model.event.DeliveryOutcome;
import io.covey.bucket.model.event.TrackedMessage;
import io.covey.protocol.Identity;
import io.covey.protocol.Message;
import io.covey.protocol.Sender;
import io.covey.protocol.Utf8;
import io.covey.protocol.topic.Namespace;
import java.util.Base64;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.LongUnaryOperator;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.io.JsonStringEncoder;

/** Renders a client event as a JSON object with EMQX's field names. An unknown value is null. */
final class EventJson {
    private static final int MQTT_3_1 = 3;

    private final StringBuilder out = new StringBuilder(512);

    private final String tenant;
    private final LongUnaryOperator wallMillis;

    private EventJson(String tenant, LongUnaryOperator wallMillis) {
        this.wallMillis = wallMillis;
        this.tenant = tenant;
    }

    /**
     * Renders an event.
     *
     * @param system whether to add the fields that EMQX has only under {@code $SYS/}
     * @param ownNode the name of this node, for a receipt without a connection
     * @param wallMillis converts a cluster time to the system's time
     */
    static byte[] of(ClientEvent event, boolean system, String ownNode, LongUnaryOperator wallMillis) {
        EventJson json = new EventJson(event.tenant(), wallMillis);
        ClientDetails client = event.client();
        json.text("event", event.detail().kind().eventName());
        json.localName("clientid", SinkInput.publicId(event.clientId()));
        if (!json.tenant.isEmpty()) {
            json.text("tenant", json.tenant);
        }
        if (event.detail() instanceof DeliveryOutcome outcome) {
            json.outcome(outcome);
            json.client(client);
            json.text("node", event.node().isEmpty() ? ownNode : event.node());
            return json.finish(event);
        }
        json.client(client);
        json.detail(event);
        if (system) {
            json.systemFields(event);
        }
        json.text("node", event.node());
        json.value("epoch", event.epoch() == 0 ? null : event.epoch());
        return json.finish(event);
    }

    private byte[] finish(ClientEvent event) {
        time("timestamp", event.timeMillis());
        return out.append('}').toString().getBytes(UTF_8);
    }

    private void outcome(DeliveryOutcome outcome) {
        TrackedMessage message = outcome.message();
        localName("group", outcome.group());
        text("id", message.id());
        text("outcome", outcome.label());
        text("reason", outcome.reason());
        localName("topic", message.topic());
        name("qos").append(message.qos().value());
        time("publish_received_at", message.publishedAtMillis());
        Sender sender = message.sender();
        localName("from_clientid", sender == null ? "" : sender.clientId());
        text("from_username", sender == null ? null : sender.user());
        if (message.sent() && outcome.reason().equals(DeliveryOutcome.ACKNOWLEDGED)) {
            name("redelivered").append(true);
        }
    }

    private void client(@Nullable ClientDetails client) {
        identity(client == null ? Identity.NONE : Identity.decode(client.identity()));
        text("peername", client == null ? null : client.peerAddress());
        text("peerhost", client == null ? null : host(client.peerAddress()));
    }

    private void identity(Identity identity) {
        text("username", identity.user());
        text("claimed_username", identity.claimedUser());
        if (!identity.attributes().isEmpty()) {
            name("client_attrs");
            char separator = '{';
            for (Map.Entry<String, String> attribute : new TreeMap<>(identity.attributes()).entrySet()) {
                out.append(separator);
                quote(attribute.getKey());
                out.append(':');
                quote(attribute.getValue());
                separator = ',';
            }
            out.append('}');
        }
    }

    private void detail(ClientEvent event) {
        ClientEvent.Detail detail = event.detail();
        if (detail instanceof ClientEvent.Connected connected) {
            connection(event.client());
            options(event.client());
            value("session_present", connected.sessionPresent());
        } else if (detail instanceof ClientEvent.Disconnected disconnected) {
            text("reason", disconnected.reason());
            connection(event.client());
            time("disconnected_at", event.timeMillis());
        } else if (detail instanceof ClientEvent.Subscribed added) {
            localName("topic", added.filter());
            value("qos", added.qos().value());
        } else if (detail instanceof ClientEvent.Unsubscribed removed) {
            localName("topic", removed.filter());
            value("qos", removed.qos().value());
        } else if (detail instanceof ClientEvent.Expired expired) {
            value("expiry_interval", expired.expirySeconds());
            time("disconnected_at", expired.disconnectedAtMillis());
        } else if (detail instanceof ClientEvent.Dropped dropped) {
            text("reason", dropped.reason());
            localName("topic", dropped.topic());
            value("count", dropped.count());
        } else {
            unrouted((ClientEvent.Unrouted) detail);
        }
    }

    private void connection(@Nullable ClientDetails client) {
        text("sockname", client == null ? null : client.localAddress());
        text("listener", client == null ? null : client.listener());
        text("proto_name", client == null ? null : client.options().protocolLevel() == MQTT_3_1 ? "MQIsdp" : "MQTT");
        value("proto_ver", client == null ? null : client.options().protocolLevel());
        value("connected_at", client == null ? null : wallMillis.applyAsLong(client.connectedAtMillis()));
    }

    private void options(@Nullable ClientDetails client) {
        if (client != null) {
            ClientDetails.Options options = client.options();
            value("keepalive", options.keepAliveSeconds());
            value("clean_start", options.cleanStart());
            value("expiry_interval", options.expirySeconds());
            value("receive_maximum", options.receiveMaximum());
            value("is_bridge", options.bridge());
        }
    }

    private void unrouted(ClientEvent.Unrouted unrouted) {
        Message message = unrouted.message();
        byte[] payload = message.payload();
        text("reason", "no_subscribers");
        localName("topic", message.topic());
        value("count", 1);
        value("qos", message.qos().value());
        name("flags")
                .append("{\"dup\":false,\"retain\":")
                .append(message.retain())
                .append('}');
        time("publish_received_at", message.publishedAtMillis());
        value("payload_size", unrouted.payloadBytes());
        if (payload.length < unrouted.payloadBytes()) {
            value("payload", null);
        } else if (Utf8.isWellFormed(payload)) {
            name("payload");
            quote(new String(payload, UTF_8));
        } else {
            text("payload", Base64.getEncoder().encodeToString(payload));
            text("payload_encoding", "base64");
        }
    }

    private void systemFields(ClientEvent event) {
        ClientDetails client = event.client();
        text("ipaddress", client == null ? null : host(client.peerAddress()));
        value("sockport", client == null ? null : port(client.localAddress()));
        time("ts", event.timeMillis());
        text("protocol", "mqtt");
        if (event.detail() instanceof ClientEvent.Connected) {
            value("connack", 0);
        }
    }

    private static String host(String address) {
        String host = port(address) == null ? address : address.substring(0, address.lastIndexOf(':'));
        return host.startsWith("[") && host.endsWith("]") ? host.substring(1, host.length() - 1) : host;
    }

    /** Returns the port of {@code host:port}, or null for another text, such as the address of an in-process client. */
    private static @Nullable Integer port(String address) {
        int colon = address.lastIndexOf(':');
        String digits = address.substring(colon + 1);
        boolean valid = colon > 0
                && !digits.isEmpty()
                && digits.length() <= 5
                && digits.chars().allMatch(digit -> digit >= '0' && digit <= '9');
        return valid ? Integer.valueOf(digits) : null;
    }

    private StringBuilder name(String name) {
        return out.append(out.isEmpty() ? '{' : ',').append('"').append(name).append("\":");
    }

    private void time(String name, long clusterMillis) {
        name(name).append(wallMillis.applyAsLong(clusterMillis));
    }

    /** Writes a number, a boolean or null. */
    private void value(String name, @Nullable Object value) {
        name(name).append(value);
    }

    /** Writes a client id or a topic as the event's client knows it. */
    private void localName(String name, String scoped) {
        text(name, tenant.isEmpty() ? scoped : Namespace.local(scoped));
    }

    /** Writes a string, or null if it is empty. */
    private void text(String name, @Nullable String text) {
        if (text == null || text.isEmpty()) {
            value(name, null);
        } else {
            name(name);
            quote(text);
        }
    }

    private void quote(String text) {
        JsonStringEncoder.getInstance().quoteAsString(text, out.append('"'));
        out.append('"');
    }
}
