package io.covey.bucket.command;

import io.covey.bucket.model.UnknownFormatException;
import io.covey.bucket.model.event.ClientDetails;
import io.covey.bucket.model.event.ClientEvent;
import io.covey.bucket.model.event.DeliveryOutcome;
import io.covey.protocol.ByteReader;
import io.covey.protocol.ByteWriter;
import io.covey.protocol.Message;
import io.covey.protocol.QoS;

/** Serializes client events. A tag is never reused for another detail. */
public final class EventCodec {
    private static final int CONNECTED = 1;
    private static final int DISCONNECTED = 2;
    private static final int SUBSCRIBED = 3;
    private static final int UNSUBSCRIBED = 4;
    private static final int EXPIRED = 5;
    private static final int DROPPED = 6;
    private static final int UNROUTED = 7;
    private static final int OUTCOME = 8;

    private EventCodec() {}

    public static void write(ByteWriter out, ClientEvent event) {
        ClientDetails client = event.client();
        out.i64(event.timeMillis())
                .string(event.clientId())
                .varLong(event.epoch())
                .string(event.node());
        out.bool(client != null);
        if (client != null) {
            client.write(out);
        }
        writeDetail(out, event.detail());
    }

    public static ClientEvent read(ByteReader in) {
        return new ClientEvent(
                in.i64(),
                in.string(),
                in.varLong(),
                in.string(),
                in.bool() ? ClientDetails.read(in) : null,
                readDetail(in));
    }

    static ByteWriter writeDetail(ByteWriter out, ClientEvent.Detail detail) {
        if (detail instanceof DeliveryOutcome outcome) {
            return outcome.write(out.u8(OUTCOME));
        } else if (detail instanceof ClientEvent.Connected connected) {
            return out.u8(CONNECTED).bool(connected.sessionPresent());
        } else if (detail instanceof ClientEvent.Disconnected disconnected) {
            return out.u8(DISCONNECTED).string(disconnected.reason());
        } else if (detail instanceof ClientEvent.Subscribed added) {
            return out.u8(SUBSCRIBED).string(added.filter()).u8(added.qos().value());
        } else if (detail instanceof ClientEvent.Unsubscribed removed) {
            return out.u8(UNSUBSCRIBED)
                    .string(removed.filter())
                    .u8(removed.qos().value());
        } else if (detail instanceof ClientEvent.Expired expired) {
            return out.u8(EXPIRED).varLong(expired.expirySeconds()).i64(expired.disconnectedAtMillis());
        } else if (detail instanceof ClientEvent.Dropped dropped) {
            return out.u8(DROPPED)
                    .string(dropped.reason())
                    .string(dropped.topic())
                    .varLong(dropped.count());
        }
        ClientEvent.Unrouted unrouted = (ClientEvent.Unrouted) detail;
        unrouted.message().write(out.u8(UNROUTED));
        return out.varInt(unrouted.payloadBytes());
    }

    static ClientEvent.Detail readDetail(ByteReader in) {
        int tag = in.u8();
        return switch (tag) {
            case CONNECTED -> new ClientEvent.Connected(in.bool());
            case DISCONNECTED -> new ClientEvent.Disconnected(in.string());
            case SUBSCRIBED -> new ClientEvent.Subscribed(in.string(), QoS.of(in.u8()));
            case UNSUBSCRIBED -> new ClientEvent.Unsubscribed(in.string(), QoS.of(in.u8()));
            case EXPIRED -> new ClientEvent.Expired(in.varLong(), in.i64());
            case DROPPED -> new ClientEvent.Dropped(in.string(), in.string(), in.varLong());
            case UNROUTED -> new ClientEvent.Unrouted(Message.read(in), in.varInt());
            case OUTCOME -> DeliveryOutcome.read(in);
            default -> throw new UnknownFormatException("a client event", tag, OUTCOME);
        };
    }
}
