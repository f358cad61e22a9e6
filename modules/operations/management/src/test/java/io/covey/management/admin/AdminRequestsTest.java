package io.covey.management.admin;

import static org.assertj.core.api.Assertions.assertThat;

import io.covey.admin.Administration;
import io.covey.admin.RecordTransport;
import io.covey.bucket.command.Command;
import io.covey.bucket.command.Result;
import io.covey.bucket.model.QuotaReason;
import io.covey.config.ConfigurationLoader;
import io.covey.management.NamedOperators;
import io.covey.management.TestPort;
import io.covey.observability.BrokerMetrics;
import io.covey.protocol.Message;
import io.covey.rpc.ExpectedNodes;
import java.net.http.HttpResponse;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A change that is not stored must never look successful. The partition here is full, and may be unavailable. */
class AdminRequestsTest implements RecordTransport, Administration.Node {
    private static final String BAN = "{\"type\": \"client\", \"value\": \"c\"}";

    private final TestPort port = new TestPort();
    private final BrokerMetrics metrics = new BrokerMetrics();
    private final Administration state = new Administration(this, System::currentTimeMillis, false, this);
    private volatile boolean isServing = true;

    @Override
    public int partitionCount() {
        return 1;
    }

    @Override
    public void find(int partition, Command.ReadRetained read, Consumer<Optional<Result.RetainedPage>> done) {
        done.accept(Optional.empty());
    }

    @Override
    public void read(int partition, long afterVersion, Consumer<Optional<Result.AdminChanges>> done) {
        done.accept(isServing ? Optional.of(new Result.AdminChanges(List.of(), 0, false, 0)) : Optional.empty());
    }

    @Override
    public void write(List<Message> records, long token, Consumer<Optional<List<Result.RetainedStored>>> done) {
        done.accept(Optional.of(
                Collections.nCopies(records.size(), new Result.RetainedStored(0, QuotaReason.RETAINED_BYTES))));
    }

    @Override
    public void applyOverrides(Map<String, String> values, Set<String> requested) {}

    @Override
    public void disconnectRevoked() {}

    @BeforeEach
    void open() throws Exception {
        ExpectedNodes nodes = new ExpectedNodes("a:1", List.of(), () -> 1);
        port.open(
                new NamedOperators(),
                new BanRoutes(new AdminRequests(
                        state, port.clusterRpc, nodes, metrics, ConfigurationLoader.load(Map.of(), "the test"))));
    }

    @AfterEach
    void close() throws Exception {
        port.close();
        state.close();
    }

    private void assertFails(String body, int status, String error) throws Exception {
        HttpResponse<String> response = port.send("POST", "/api/v1/bans", body);
        assertThat(response.statusCode()).isEqualTo(status);
        assertThat(response.body()).contains(error);
    }

    @Test
    void aFullOrUnavailableStoreFailsTheRequestAndIsCounted() throws Exception {
        assertFails(BAN, 400, "0 of 1 were stored");
        isServing = false;
        assertFails(BAN, 503, "not ready");

        assertThat(metrics.scrape())
                .contains("covey_admin_failures_total{reason=\"limit\"} 1.0")
                .contains("covey_admin_failures_total{reason=\"unavailable\"} 1.0");
    }

    @Test
    void anInvalidBanNamesWhatIsAllowed() throws Exception {
        assertFails("{\"type\": \"topic\", \"value\": \"c\"}", 400, "one of client, user, address");
        assertFails("{\"type\": \"client\", \"value\": \"\"}", 400, "1 to 65535 characters");
        assertFails("{\"type\": \"address\", \"value\": \"10.0.0.0/33\"}", 400, "not an IP address");
        assertFails("{\"type\": \"user\", \"value\": \"u\", \"seconds\": -1}", 400, "seconds must be a number");
        assertFails("{\"type\": \"user\", \"value\": \"u\", \"reason\": \"a\\nb\"}", 400, "one line");
    }
}
