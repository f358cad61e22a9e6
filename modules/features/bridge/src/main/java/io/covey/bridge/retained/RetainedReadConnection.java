package io.covey.bridge.retained;

import io.covey.bridge.runtime.BridgeContext;
import io.covey.bridge.runtime.BridgeLog;
import io.covey.bridge.runtime.RemoteLimits;
import io.covey.bridge.runtime.RemoteLink;
import io.covey.bridge.settings.BridgeSettings;
import io.covey.bridge.settings.ConnectVariant;
import io.covey.protocol.Properties;
import io.covey.protocol.ReasonCode;
import io.covey.protocol.packet.ConnAck;
import io.covey.protocol.packet.Connect;
import io.covey.protocol.packet.ControlPacket;
import io.covey.protocol.packet.Disconnect;
import io.covey.protocol.packet.PingResp;
import io.covey.protocol.packet.Publish;
import io.covey.protocol.packet.SubAck;
import io.covey.wire.remote.RemoteAddress;
import io.covey.wire.remote.RemoteInput;
import io.covey.wire.remote.RemoteOutput;
import java.util.Objects;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Opens the connection over which a bridge reads retained messages. Its own connection cannot serve for that: there the
 * response to a new SUBSCRIBE cannot be distinguished from live messages, and would be delivered as duplicates.
 *
 * <p>A remote broker that derives the client id from a certificate or user name would let a clean second connection
 * delete the bridge's session. Therefore a probe comes first, which keeps any session that it finds, subscribes to
 * nothing and acknowledges nothing. If the probe takes over, no second connection is opened again. Owned by the event loop.
 */
public final class RetainedReadConnection {
    private static final String CLIENT_ID_SUFFIX = "-retained";

    /** A clustered broker closes the older connection a little later, and AWS IoT Core allows one CONNECT a second. */
    private static final long PROBE_MICROS = 1_000_000;

    private static final int BATCH_SIZE = 96;

    /** Aliyun allows 30 subscriptions per client, AWS IoT Core and Azure Event Grid 50. */
    private static final int CLOUD_BATCH_SIZE = 24;

    private final BridgeContext context;
    private final History history;
    private final RemoteLink main;
    private final RemoteAddress address;
    private final ConnectVariant variant;
    private Consumer<@Nullable RetainedReader> opened = reader -> {};
    private @Nullable Attempt current;

    public RetainedReadConnection(BridgeContext context, History history, RemoteLink main, RemoteAddress address) {
        this.history = history;
        this.context = context;
        this.main = main;
        this.address = address;
        variant = new ConnectVariant(main.limits.version(), false);
    }

    static String clientId(BridgeSettings settings) {
        return settings.session().clientId() + CLIENT_ID_SUFFIX;
    }

    /** What the bridge has learned about second connections. It outlives each of them. */
    public static final class History {
        /** Whether one has caused a takeover of the bridge's session. If so, none is opened again. */
        private boolean takesOver;

        /** Whether the remote broker has closed one, perhaps because it had too many subscriptions. */
        private boolean failed;
    }

    /** Returns false once a second connection has taken the bridge's session over. */
    boolean mayOpen() {
        return !history.takesOver;
    }

    /** Returns how many topics one read may have. */
    int batchSize() {
        return history.failed || context.requestPauseMicros() > 0 ? CLOUD_BATCH_SIZE : BATCH_SIZE;
    }

    /** @param done gets null if there is no second connection; does not run if the bridge's own connection ends first */
    void open(Consumer<@Nullable RetainedReader> done) {
        opened = done;
        if (history.takesOver) {
            report(null);
        } else {
            connect(true);
        }
    }

    /** Returns the reader of the open connection, or null. */
    @Nullable
    RetainedReader reader() {
        return current == null ? null : current.reader;
    }

    private void connect(boolean probe) {
        Attempt attempt = new Attempt(probe);
        current = attempt;
        context.environment.network().connect(address, variant, attempt);
    }

    private void report(@Nullable RetainedReader reader) {
        Consumer<@Nullable RetainedReader> done = opened;
        opened = again -> {};
        main.after(0, () -> done.accept(reader));
    }

    public void tick(long nowMillis) {
        if (current != null) {
            current.tick(nowMillis);
        }
    }

    public void close() {
        if (current != null) {
            current.close();
        }
    }

    /**
     * Notes that the bridge's own connection has been lost.
     *
     * @param takenOver whether the remote broker has sent DISCONNECT with 0x8E
     */
    public void mainLost(boolean takenOver) {
        Attempt attempt = current;
        if (attempt == null || !attempt.probe || attempt.output == null) {
            close();
        } else if (takenOver) {
            attempt.tookOver();
        } else {
            attempt.checkTakeover();
            var unused = context.loop.schedule(context.ackTimeoutMillis() * 1_000, attempt::close);
        }
    }

    private final class Attempt implements RemoteInput {
        private final boolean probe;
        private @Nullable RemoteOutput output;
        private @Nullable RemoteLink link;
        private @Nullable RetainedReader reader;
        private boolean mayHaveTakenOver;
        private boolean closed;
        private long heardMillis = context.loop.monotonicMillis();
        private long heardBytes;
        private long pingedMillis = heardMillis;

        Attempt(boolean probe) {
            this.probe = probe;
        }

        @Override
        public void connected(RemoteOutput connection) {
            output = connection;
            if (closed) {
                connection.close();
                return;
            }
            BridgeSettings.Session session = context.settings.session();
            Connect own = variant.connect(session, null, 1, context.environment.packetBytesMax());
            // The reader announces no Maximum Packet Size: a message that the broker omits for it would look deleted.
            // Its clean start also removes the session of the probe.
            connection.send(new Connect(
                    own.version(),
                    false,
                    !probe,
                    own.keepAliveSeconds(),
                    probe ? own.properties() : Properties.EMPTY,
                    clientId(context.settings),
                    null,
                    own.userName(),
                    own.password()));
        }

        @Override
        public void packet(ControlPacket packet) {
            heardMillis = context.loop.monotonicMillis();
            heardBytes = Objects.requireNonNull(output).receivedBytes();
            if (closed) {
                return;
            }
            if (link == null && packet instanceof ConnAck response) {
                accepted(response);
            } else if (link != null && packet instanceof PingResp) {
                link.pingResponse();
            } else if (reader != null && packet instanceof Publish message) {
                reader.publish(message);
            } else if (reader != null && packet instanceof SubAck response) {
                reader.acknowledged(response);
            }
        }

        private void accepted(ConnAck response) {
            if (response.reason().isError()) {
                fail("the remote broker refused it with " + BridgeLog.code(response.reason()));
                return;
            }
            link = new RemoteLink(
                    Objects.requireNonNull(output),
                    RemoteLimits.of(response, variant.version(), context.settings),
                    context.loop);
            if (!probe) {
                reader = new RetainedReader(context, link);
                report(reader);
                return;
            }
            mayHaveTakenOver =
                    response.sessionPresent() || !context.settings.session().isResumable(variant.version());
            checkTakeover();
            link.after(
                    PROBE_MICROS,
                    () -> main.after(
                            0,
                            () -> main.ping(() -> {
                                if (!closed) {
                                    close();
                                    connect(false);
                                }
                            })));
        }

        /**
         * Checks whether the probe caused a takeover. A network failure closes both connections; a takeover closes only
         * the main one.
         */
        private void checkTakeover() {
            if (link != null && main.hasEnded()) {
                link.ping(mayHaveTakenOver ? this::tookOver : this::close);
            }
        }

        private void tookOver() {
            close();
            history.takesOver = true;
            context.log.warn(
                    "bridge stops reading the remote broker's retained messages: its second connection caused a takeover",
                    1,
                    () -> "clientId=" + clientId(context.settings)
                            + "; the remote broker gives both connections the same client id; no queued message is lost,"
                            + " but retained messages that the remote broker does not queue are not reconciled; set "
                            + context.key("retained-conflict") + "=not-compared to avoid this reconnect");
        }

        private void tick(long nowMillis) {
            boolean waiting = link == null || (reader != null && reader.isReading());
            long receivedBytes = output == null ? 0 : output.receivedBytes();
            if (!waiting || receivedBytes != heardBytes) { // part of a large message has arrived
                heardMillis = nowMillis;
                heardBytes = receivedBytes;
            }
            if (nowMillis - heardMillis > context.ackTimeoutMillis() + PROBE_MICROS / 1_000) {
                fail("the remote broker does not respond");
            } else if (link != null
                    && link.limits.keepAliveSeconds() > 0
                    && nowMillis - pingedMillis >= link.limits.keepAliveSeconds() * 500L) {
                pingedMillis = nowMillis;
                long before = heardMillis;
                link.ping(() -> heardMillis = waiting ? before : heardMillis); // a PINGRESP does not advance a read
            }
        }

        @Override
        public void writable(boolean writable) {
            // This connection sends only a few small requests.
        }

        @Override
        public void lost(String reason) {
            if (!closed) {
                fail(reason);
            }
        }

        private void fail(String reason) {
            RetainedReader failed = reader;
            close();
            // If the network has failed, the bridge's own connection reports it.
            main.after(
                    0,
                    () -> main.ping(() -> {
                        history.failed = true;
                        context.log.warn(
                                "bridge cannot read the remote broker's retained messages",
                                1,
                                () -> "clientId=" + clientId(context.settings) + " reason=" + reason
                                        + "; allow this second client id, or set " + context.key("retained-conflict")
                                        + "=not-compared");
                        if (failed == null) {
                            report(null);
                        } else {
                            failed.finish(false);
                        }
                    }));
        }

        private void close() {
            if (closed) {
                return;
            }
            closed = true;
            current = null;
            if (link != null) {
                link.end();
                link.output.send(new Disconnect(ReasonCode.SUCCESS, Properties.EMPTY));
            }
            if (output != null) {
                output.close();
            }
        }
    }
}
