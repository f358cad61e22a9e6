package io.covey.management.admin;

import static org.assertj.core.api.Assertions.assertThat;

import io.covey.access.AccessControl;
import io.covey.access.AccessRules;
import io.covey.access.DenialListener;
import io.covey.admin.Administration;
import io.covey.admin.Overrides;
import io.covey.admin.RecordTransport;
import io.covey.auth.AuthSettings;
import io.covey.auth.AuthenticatorChain;
import io.covey.auth.provider.VerifiedPasswordCache;
import io.covey.broker.spi.Peer;
import io.covey.bucket.ApplyContext;
import io.covey.bucket.Bucket;
import io.covey.bucket.batch.Batch;
import io.covey.bucket.batch.BatchOutcome;
import io.covey.bucket.command.Command;
import io.covey.bucket.command.DeduplicationId;
import io.covey.bucket.command.MaintenanceCommand;
import io.covey.bucket.command.Result;
import io.covey.bucket.model.BucketLimits;
import io.covey.bucket.model.FormatVersion;
import io.covey.config.Configuration;
import io.covey.config.ConfigurationLoader;
import io.covey.connection.settings.SessionSettings;
import io.covey.connection.spi.AuthenticationStep;
import io.covey.management.NamedOperators;
import io.covey.management.TestPort;
import io.covey.protocol.Message;
import io.covey.protocol.Properties;
import io.covey.protocol.ProtocolVersion;
import io.covey.protocol.ReasonCode;
import io.covey.protocol.packet.Connect;
import io.covey.reload.ReloadScope;
import io.covey.routing.ShardAddress;
import io.covey.rpc.ExpectedNodes;
import io.vertx.core.json.JsonObject;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/** The administrative routes of a node, with a real bucket and real authentication. */
final class TestAdministration implements RecordTransport, Administration.Node, RunningSettings {
    final TestPort port = new TestPort();
    volatile int format = FormatVersion.NEWEST;
    final List<UserDataStep> steps = new CopyOnWriteArrayList<>();

    private final Bucket bucket = new Bucket(BucketLimits.DEFAULT);
    private final Administration state = new Administration(this, System::currentTimeMillis, true, this);
    private List<String> assignments;
    AuthenticatorChain chain;
    private volatile Configuration effective;
    private long sequence;

    void start(String... settings) throws Exception {
        assignments = List.of(settings);
        effective = ConfigurationLoader.load(null, Map.of(), assignments);
        chain = AuthSettings.of(effective)
                .open(
                        AccessRules.open(effective, DenialListener.NONE, state.aclHistory()),
                        new VerifiedPasswordCache(),
                        state);
        ExpectedNodes nodes = new ExpectedNodes("a:1", List.of(), () -> 1);
        AdminRequests requests = new AdminRequests(state, port.clusterRpc, nodes, port.metrics, effective);
        SettingsRoutes unreplicated =
                new SettingsRoutes(port.vertx, "a", port.clusterRpc, nodes, this, ChangeGuard.NONE);
        UserDeletions deletions = new UserDeletions(requests, chain, steps);
        port.open(
                new NamedOperators(),
                new UserRoutes(requests, port.clusterRpc, chain, deletions, ChangeGuard.NONE),
                new OverrideRoutes(requests, this, unreplicated, chain, deletions, ChangeGuard.NONE),
                new AclRoutes(state, chain, this, configuration -> SessionSettings.DEFAULT),
                unreplicated);
    }

    void close() throws Exception {
        port.close();
        state.close();
        chain.close();
    }

    /** Sends a line of the form {@code METHOD PATH BODY}, with single quotes for double ones, and checks the status. */
    JsonObject send(int status, String line, String... headers) throws Exception {
        String[] parts = (line + " ").split(" ", 3);
        HttpResponse<String> response = port.send(
                parts[0], "/api/v1" + parts[1], parts[2].replace('\'', '"').strip(), headers);
        assertThat(response.statusCode()).as(response.body()).isEqualTo(status);
        return new JsonObject(response.body());
    }

    /** Sends a change, and returns its warnings. */
    String warnings(String line) throws Exception {
        return send(200, line).getJsonArray("warnings").stream()
                .map(String::valueOf)
                .collect(Collectors.joining("\n"));
    }

    boolean accepts(String listener, String user, String password) throws Exception {
        return authenticate(listener, user, password).reason() == ReasonCode.SUCCESS;
    }

    AuthenticationStep authenticate(String listener, String user, String password) throws Exception {
        Connect connect = new Connect(
                ProtocolVersion.V5,
                false,
                true,
                0,
                Properties.EMPTY,
                "c",
                null,
                user,
                password.getBytes(StandardCharsets.UTF_8));
        CompletableFuture<AuthenticationStep> step = new CompletableFuture<>();
        chain.authenticate(connect, new Peer("127.0.0.1:1", listener, null, null), step::complete);
        return step.get(1, TimeUnit.MINUTES);
    }

    private synchronized Result apply(Command command) {
        long now = System.currentTimeMillis();
        BatchOutcome outcome = bucket.apply(
                new Batch(new ShardAddress(1, 0), ++sequence, now, List.of(command)),
                new ApplyContext(1, ApplyContext.STANDALONE_TERM, true, node -> true, now));
        return ((BatchOutcome.Applied) outcome).result().results().get(0);
    }

    @Override
    public int partitionCount() {
        return 1;
    }

    @Override
    public void find(int partition, Command.ReadRetained read, Consumer<Optional<Result.RetainedPage>> done) {
        done.accept(Optional.of((Result.RetainedPage) apply(read)));
    }

    @Override
    public void read(int partition, long afterVersion, Consumer<Optional<Result.AdminChanges>> done) {
        done.accept(Optional.of((Result.AdminChanges) apply(new MaintenanceCommand.ReadAdminChanges(afterVersion))));
    }

    @Override
    public void write(List<Message> records, long token, Consumer<Optional<List<Result.RetainedStored>>> done) {
        done.accept(Optional.of(records.stream()
                .map(each ->
                        (Result.RetainedStored) apply(new Command.StoreRetained(each, DeduplicationId.ofLock(token))))
                .toList()));
    }

    @Override
    public void applyOverrides(Map<String, String> values, Set<String> requested) {
        change(values);
    }

    @Override
    public void disconnectRevoked() {}

    @Override
    public int formatVersion() {
        return format;
    }

    @Override
    public Configuration effective() {
        return effective;
    }

    @Override
    public void change(Map<String, String> values) {
        Configuration changed = preview(values);
        chain.changeRules(changed);
        effective = changed;
    }

    @Override
    public List<String> reload(String confirmed) {
        return List.of();
    }

    @Override
    public Configuration preview(Map<String, String> values) {
        return ConfigurationLoader.load(null, Map.of(), assignments, values);
    }

    @Override
    public ReloadScope preview(Overrides.Edit edit, boolean reloads) {
        return new ReloadScope(preview(edit.set()), List.of());
    }

    @Override
    public AccessControl access() {
        return chain == null ? AccessControl.OPEN : chain.access();
    }
}
