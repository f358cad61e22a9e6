package io.covey.broker.session;

import io.covey.broker.lane.Lanes;
import io.covey.broker.registry.SessionHandle;
import io.covey.broker.runtime.ShardClock;
import io.covey.broker.runtime.ShardLimits;
import io.covey.broker.runtime.ShardStatus;
import io.covey.broker.spi.Authenticator;
import io.covey.broker.spi.Redaction;
import io.covey.broker.takeover.SessionOwnership;
import io.covey.broker.tenant.LocalTenant;
import io.covey.broker.tenant.ShardTenants;
import io.covey.broker.tenant.TenantResource;
import io.covey.bucket.command.AccessCommand;
import io.covey.bucket.command.Command;
import io.covey.bucket.command.Result;
import io.covey.bucket.model.FormatVersion;
import io.covey.bucket.model.QuotaReason;
import io.covey.bucket.model.SessionKind;
import io.covey.bucket.model.Will;
import io.covey.connection.Connection;
import io.covey.connection.spi.AuthenticationStep;
import io.covey.connection.spi.Credential;
import io.covey.connection.spi.OpenRequest;
import io.covey.connection.spi.Permissions;
import io.covey.control.EventLoop;
import io.covey.protocol.Identity;
import io.covey.protocol.ReasonCode;
import io.covey.protocol.packet.Auth;
import io.covey.protocol.packet.Connect;
import io.covey.routing.ShardAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Takes a connection from CONNECT to an open session: the client is authenticated, the bucket opens the session, and
 * earlier connections of the client id are closed. Confined to the shard's event loop.
 */
public final class SessionOpener {
    /** The authentication timeout, after which the client gets 0x88. */
    static final int AUTHENTICATED_MILLIS_MAX = 10_000;

    /** The timeout for opening the session. */
    public static final int MILLIS_MAX = SessionHandle.OPEN_MILLIS_MAX;

    /** Further CONNECTs of one client id do not wait for a confirmation, so that the lane bounds them. */
    private static final int SUCCESSORS_MAX = 256;

    /** Reserved client ids may take this fraction of a node's memory limit. */
    private static final int RESERVED_IDS_DIVISOR = 8;

    private final ShardConnection client;
    private final ShardAddress self;
    private final EventLoop loop;
    private final ShardClock clock;
    private final ShardStatus status;
    private final ShardLimits limits;
    private final Lanes lanes;
    private final SessionOwnership<ShardConnection> ownership;
    private final ShardTenants tenants;
    private final WireOutput output;
    private final Connection connection;
    private final Authenticator authenticator;
    /** Null once the client is authenticated, unless it may send AUTH, which most never do. */
    private @Nullable ConnectionAuthentication authentication;

    private Command.@Nullable OpenSession asked;

    /** The later CONNECTs of the client id that wait for this one to be confirmed, or null. */
    private @Nullable List<Runnable> successors;

    private long number;
    private String refusal = "";

    /** The reason code of the latest authentication step. */
    private ReasonCode authenticationResult = ReasonCode.CONTINUE_AUTHENTICATION;

    private Credential credential = Credential.IRREVOCABLE;
    private Credential firstCredential = Credential.IRREVOCABLE;
    private Permissions permissions = Permissions.ALL;

    /** Whether the credential is being renewed, or needs that as soon as the session is open. */
    private boolean needsRenewal;

    private @Nullable String sessionUser;
    private boolean hasReservedId;
    private Identity identity = Identity.NONE;
    private long kickedUpTo = -1;
    private long waitingSinceMicros = -1;
    private long untilMillis = Long.MAX_VALUE;

    /** @param connection the protocol state machine */
    public SessionOpener(
            ShardConnection client,
            ShardAddress self,
            EventLoop loop,
            ShardClock clock,
            ShardStatus status,
            ShardLimits limits,
            Lanes lanes,
            SessionOwnership<ShardConnection> ownership,
            ShardTenants tenants,
            Authenticator authenticator,
            WireOutput output,
            Connection connection) {
        this.client = client;
        this.self = self;
        this.loop = loop;
        this.clock = clock;
        this.status = status;
        this.limits = limits;
        this.lanes = lanes;
        this.ownership = ownership;
        this.tenants = tenants;
        this.output = output;
        this.connection = connection;
        this.authenticator = authenticator;
        this.authentication = new ConnectionAuthentication(authenticator, loop, output, this::authenticated);
    }

    /** Returns this connection's position in the order in which the shard's connections started opening, from 1. */
    long number() {
        return number;
    }

    /**
     * Returns the deadline of the current step, at which the client gets 0x88. Meaningless once the session is open.
     */
    long untilMillis() {
        return untilMillis;
    }

    private void answerWithin(int millis) {
        untilMillis = clock.lastMillis() + millis;
        client.input().wakeAt(untilMillis);
    }

    // Authentication.

    /** Authenticates a CONNECT. */
    void authenticate(Connect connect) {
        identity = Identity.unverified(Redaction.userName(Objects.requireNonNullElse(connect.userName(), ""), false));
        answerWithin(AUTHENTICATED_MILLIS_MAX);
        authentication().begin(connect);
    }

    /** Handles AUTH, before or after the session is open. */
    void continueAuthentication(Auth packet) {
        answerWithin(AUTHENTICATED_MILLIS_MAX);
        authentication().proceed(packet);
    }

    private ConnectionAuthentication authentication() {
        return Objects.requireNonNull(authentication, "no authentication is in progress");
    }

    /** Returns why the client was refused, for the log; empty if the reason code is sufficient. */
    String refusal() {
        return refusal;
    }

    void explainRefusal(String cause) {
        refusal = cause;
    }

    Identity identity() {
        return identity;
    }

    Credential firstCredential() {
        return firstCredential;
    }

    Credential credential() {
        return credential;
    }

    /** Returns the permissions of the last successful authentication, also before the session is open. */
    Permissions permissions() {
        return permissions;
    }

    /** Returns the identity in the form that buckets store. */
    String storedIdentity() {
        return identity.encode();
    }

    /** Returns why the CONNECT was refused. Distinguishes the causes that share the reason code Not Authorized. */
    String connectRefusal(ReasonCode reason) {
        if (!refusal.isEmpty() || reason != ReasonCode.NOT_AUTHORIZED) {
            return refusal;
        }
        return switch (authenticationResult) {
            case SUCCESS -> "the ACL denies the topic of the client's Will Message";
            case CONTINUE_AUTHENTICATION -> "authentication did not complete in time";
            default -> "";
        };
    }

    private void authenticated(AuthenticationStep step) {
        if (status.mayServe() && !output.isClosed()) {
            untilMillis = Long.MAX_VALUE;
            refusal = step.why();
            authenticationResult = step.reason();
            // A client whose re-authentication fails is still the user that it was.
            if (step.identity() != null && (step.reason() == ReasonCode.SUCCESS || number == 0)) {
                identity = step.identity();
            }
            if (step.reason() == ReasonCode.SUCCESS) {
                credential = step.credential();
                permissions = step.permissions();
                sessionUser = step.sessionUser();
                if (closeIfRevoked()) { // revoked while the authenticator was checking it
                    return;
                }
                client.permissionsChanged();
            }
            connection.authenticated(step, clock.nowMillis());
            client.settle();
        }
    }

    /**
     * Closes the connection with 0x87 if its credential or certificate has been revoked, and returns whether it did. A
     * client that may still be allowed to connect stays until the authenticator has decided again.
     */
    boolean closeIfRevoked() {
        if (output.isClosed()) {
            return false;
        }
        String revocation = credential.revocation();
        boolean mayStay = revocation == null || (client.isOpen() && credential.isRenewable());
        String cause = mayStay ? output.certificateRevocation() : revocation;
        if (cause != null) {
            closeAsRevoked(cause);
            return true;
        }
        if (!needsRenewal && (revocation != null || credential.isOutdated())) {
            needsRenewal = true;
            if (client.isOpen()) {
                renew(Objects.requireNonNullElse(revocation, ""));
            }
        }
        return false;
    }

    /** Catches up on a change of the client's rules since it authenticated. Call it when the session is open. */
    void opened() {
        if (needsRenewal) {
            needsRenewal = false;
            closeIfRevoked();
        }
    }

    private void closeAsRevoked(String cause) {
        refusal = cause;
        client.shutDown(ReasonCode.NOT_AUTHORIZED);
    }

    /** @param revocation why the client is disconnected if the renewal fails, or the empty string */
    private void renew(String revocation) {
        Credential renewing = credential;
        Consumer<AuthenticationStep> decided = step -> {
            if (!status.mayServe() || !client.isOpen()) {
                return;
            }
            needsRenewal = false;
            if (credential.equals(renewing)) { // otherwise the client has authenticated again meanwhile
                renewed(step, revocation);
            }
            closeIfRevoked();
        };
        EventLoop.Cancellable timeout = loop.schedule(
                1_000L * AUTHENTICATED_MILLIS_MAX,
                () -> decided.accept(AuthenticationStep.refused(
                        ReasonCode.SERVER_UNAVAILABLE, "authentication did not complete in time")));
        authenticator.renew(
                renewing,
                output.peer(),
                step -> loop.submit(() -> {
                    timeout.cancel();
                    decided.accept(step);
                }));
    }

    private void renewed(AuthenticationStep step, String revocation) {
        if (step.reason() != ReasonCode.SUCCESS) {
            closeAsRevoked(revocation.isEmpty() ? step.why() : revocation);
        } else if (!step.permissions().namespace().equals(permissions.namespace())) { // [tenant isolation]
            closeAsRevoked("the user's tenant has changed");
        } else if (sessionUser != null
                && !sessionUser.equals(step.sessionUser())
                && !step.credential().aliases().contains(sessionUser)) {
            closeAsRevoked("the attribute auth.session-owner of the user has changed");
        } else {
            credential = step.credential();
            permissions = step.permissions();
            connection.renewed(step, clock.nowMillis());
            client.permissionsChanged();
            if (step.identity() != null && !step.identity().equals(identity)) {
                identity = step.identity();
                client.events().renewed(client.name());
            }
        }
    }

    // Opening the session.

    /** Requests the session from the bucket, unless the node is too busy for new clients. */
    void begin(OpenRequest request) {
        SessionKind kind = SessionKind.of(request.clientId());
        if (kind == SessionKind.SINK_QUEUE || kind == SessionKind.WITHHELD) {
            refusal = "client ids that start with " + kind.clientId("") + " are reserved for "
                    + (kind == SessionKind.SINK_QUEUE ? "the queues of sinks" : "withheld messages");
            loop.atEndOfTurn(() -> refuse(ReasonCode.CLIENT_IDENTIFIER_NOT_VALID));
            return;
        }
        if (ownership.deferConnect(request.clientId(), () -> beginIfWanted(request))) {
            if (untilMillis == Long.MAX_VALUE) {
                answerWithin(MILLIS_MAX);
            }
            return;
        }
        boolean serves = status.takesClients();
        if (!serves || client.lane().isFull() || lanes.isFull()) {
            ReasonCode reason = serves ? ReasonCode.SERVER_BUSY : ReasonCode.SERVER_UNAVAILABLE;
            loop.atEndOfTurn(() -> refuse(reason));
            return;
        }
        long willBytes = request.will() == null ? 0 : request.will().message().sizeBytes();
        if (!output.isInProcess() && !client.memory().admitsConnect(!request.cleanStart(), willBytes)) {
            loop.atEndOfTurn(() -> refuse(ReasonCode.QUOTA_EXCEEDED));
            return;
        }
        LocalTenant tenant = tenants.of(request.clientId());
        if (tenant == null) {
            open(request);
        } else {
            openWithinQuota(request, tenant);
        }
    }

    private void beginIfWanted(OpenRequest request) {
        if (connection.wantsSession()) {
            begin(request);
        }
    }

    private void openWithinQuota(OpenRequest request, LocalTenant tenant) {
        output.useLocalTopics();
        TenantResource exceeded = tenant.exceededByConnection(request.persistent());
        if (exceeded == null) {
            tenant.connected(request.persistent());
            open(request);
            return;
        }
        answerWithin(MILLIS_MAX);
        client.lane().submit(new Command.DescribeSession(request.clientId()), true, result -> {
            // A client that already has its session or a connection may always return.
            Result.SessionDescription existing = ((Result.SessionDescribed) result).session();
            LocalTenant current = Objects.requireNonNull(tenants.of(request.clientId()));
            if (existing == null || (exceeded == TenantResource.SESSIONS && existing.expirySeconds() == 0)) {
                refusal = current.enforce(exceeded);
                refuse(ReasonCode.QUOTA_EXCEEDED);
            } else if (status.mayServe() && connection.wantsSession()) {
                current.connected(false);
                open(request);
            }
        });
    }

    /** Frees the connection's part of its tenant's quota. */
    void closed() {
        LocalTenant tenant = tenants.of(client.clientId());
        if (tenant != null) {
            tenant.disconnected();
        }
    }

    private void open(OpenRequest request) {
        client.beginOpening();
        firstCredential = credential;
        if (!authentication().mayContinue()) {
            authentication = null;
        }
        answerWithin(MILLIS_MAX);
        ask(new Command.OpenSession(
                request.clientId(),
                self,
                request.cleanStart(),
                request.expirySeconds(),
                request.receiveMaximum(),
                withSender(request.will()),
                output.isInProcess() ? Command.OpenSession.NO_TICKET : Command.OpenSession.UNCONFIRMED,
                output.queueLimits(),
                sessionUser,
                client.takeDetails(),
                sessionUser != null ? credential.aliases() : List.of(),
                client.startRecord()));
    }

    private @Nullable Will withSender(@Nullable Will will) {
        return will == null
                ? will
                : will.withSender(new Will.Sender(
                        status.encodeSender(identity, limits.sessionSettings()),
                        output.remoteAddress(),
                        credential.subject()));
    }

    private void ask(Command.OpenSession command) {
        asked = command;
        number = ownership.requesting(client);
        client.lane().submit(command, true, this::answered);
        hasReservedId = false;
        reserveClientId();
    }

    /** Keeps the client id for its user beyond the session, if a rule depends on it now [ownership]. */
    void reserveClientId() {
        if (!hasReservedId
                && sessionUser != null
                && !sessionUser.equals(Command.OpenSession.ANONYMOUS)
                && client.hasLastingId()
                && status.hasFormat(FormatVersion.RESERVED_CLIENT_IDS)
                && (credential.reservesClientId() || permissions.dependsOnClientId())) {
            hasReservedId = true;
            long bytesMax = client.memory().nodeLimit() / RESERVED_IDS_DIVISOR / lanes.count();
            client.lane()
                    .submit(
                            new AccessCommand.ReserveClientId(client.clientId(), sessionUser, bytesMax),
                            true,
                            result -> {});
        }
    }

    /** Requests the session again, after the connection on the other shard has closed. */
    void askInTurn(long turn) {
        ask(asked().withTicket(turn));
    }

    private Command.OpenSession asked() {
        return Objects.requireNonNull(asked, "the session has not been requested");
    }

    private void refuse(ReasonCode reason) {
        if (status.mayServe() && !output.isClosed()) {
            connection.refused(reason, clock.nowMillis());
        }
    }

    private void answered(Result result) {
        ownership.settled(client);
        take(result);
        ownership.reconsider(client.clientId());
        if (successors != null) {
            releaseSuccessors();
        }
    }

    private void take(Result result) {
        if (result instanceof Result.QuotaExceeded exceeded) {
            client.finish();
            refusal = describe(exceeded.quotaReason());
            refuse(ReasonCode.QUOTA_EXCEEDED);
        } else if (result instanceof Result.BoundToOtherUser) {
            client.finish();
            refusal = "the session of this client id belongs to another user";
            refuse(ReasonCode.NOT_AUTHORIZED); // [MQTT-3.1.4-2]
        } else if (result instanceof Result.ConnectedElsewhere occupied && connection.wantsSession()) {
            if (occupied.shard().equals(self)) {
                ownership.confirming(client);
                // The loop polls its sockets first, because the close may have arrived during a stall.
                loop.atEndOfTurn(() -> loop.submit(() -> confirm(occupied.ticket())));
            } else {
                beginWaiting();
                ownership.await(client, occupied);
            }
        } else if (result instanceof Result.Fenced || result instanceof Result.ConnectedElsewhere) {
            client.overtaken(); // the same client may have connected again elsewhere
        } else if (result instanceof Result.SessionOpened opened) {
            client.beginWaiting(opened);
            output.resumed(opened.received());
            long turn = asked().ticket();
            asked = null; // saves memory per connection
            ownership.overtake(client.clientId(), turn > Command.OpenSession.NO_TICKET ? turn : opened.epoch());
            client.kicked(kickedUpTo);
            ownership.opened(client, opened);
        } else {
            throw new IllegalStateException("unexpected result for OpenSession: " + result);
        }
    }

    /**
     * Repeats a CONNECT that could harm its session, unless the client has given up. A connection that the client opens
     * from now on gets a higher ticket, so no clock is needed [per-client ordering].
     */
    private void confirm(long ticket) {
        if (!status.mayServe()) {
            return;
        }
        ownership.settled(client);
        if (!connection.wantsSession()) {
            client.overtaken();
        } else if (output.isClosed() || output.isInputClosed()) {
            askInTurn(Command.OpenSession.NO_TICKET); // the client's next connection must not fence its last packets
        } else {
            askInTurn(ticket);
        }
        ownership.reconsider(client.clientId());
        releaseSuccessors();
    }

    /** See {@link ShardConnection#deferUntilConfirmed}. */
    boolean deferUntilConfirmed(Runnable successor) {
        if (asked == null || asked.ticket() != Command.OpenSession.UNCONFIRMED) {
            return false;
        }
        successors = successors == null ? new ArrayList<>(1) : successors;
        return successors.size() < SUCCESSORS_MAX && successors.add(successor);
    }

    /** Starts the later CONNECTs again. They wait once more if this one has yet to be confirmed. */
    private void releaseSuccessors() {
        List<Runnable> released = successors;
        successors = null;
        if (released != null && status.mayServe()) {
            released.forEach(Runnable::run);
        }
    }

    private static String describe(QuotaReason exceeded) {
        return switch (exceeded) {
            case RETAINED_BYTES -> "no memory is left for the client's retained will; see `covey status`";
            case RECEIPTS ->
                "too many client events wait for a full or stalled node; `covey status` names the largest queues";
            case QUEUE -> "the client's earlier wills wait for a full or stalled node; see `covey status`";
            default -> "";
        };
    }

    // Earlier and later connections of the client id.

    /** Records when the connection started waiting for an earlier one. */
    void beginWaiting() {
        waitingSinceMicros = waitingSinceMicros < 0 ? loop.monotonicMicros() : waitingSinceMicros;
    }

    /** Reports how long the connection has waited for an earlier one. */
    void endWaiting() {
        if (waitingSinceMicros >= 0) {
            client.events().takenOver(loop.monotonicMicros() - waitingSinceMicros);
        }
    }

    /** Records a takeover request, which may arrive before this connection knows its epoch. */
    void kicked(long upToEpoch) {
        kickedUpTo = Math.max(kickedUpTo, upToEpoch);
    }

    /** Returns whether a takeover request covers this epoch. */
    boolean isKicked(long epoch) {
        return epoch <= kickedUpTo;
    }
}
