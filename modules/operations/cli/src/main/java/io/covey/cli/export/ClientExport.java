package io.covey.cli.export;

import io.covey.access.CertificateAttributes;
import io.covey.api.ClientsApi;
import io.covey.api.ClientsApi.ClientList;
import io.covey.api.ClientsApi.ClientQuery;
import io.covey.api.ClientsApi.ClientSelector;
import io.covey.api.ClientsApi.ClientSummary;
import io.covey.api.Missing;
import io.covey.bucket.model.SessionKind;
import io.covey.cli.rest.ManagementClient;
import io.covey.cli.terminal.Table;
import io.covey.cli.terminal.Terminal;
import io.covey.config.ConfigurationException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Prints all clients that match a filter as CSV, one page at a time. */
public final class ClientExport {
    private static final int PAGE = 1_000;

    private record Column(String name, Table.Cell<ClientSummary> cell) {}

    private static final List<Column> COLUMNS = List.of(
            new Column("clientId", ClientSummary::clientId),
            new Column("state", ClientExport::stateOf),
            new Column("lastSeenAt", row -> row.lastSeen().lastSeenAt()),
            new Column("connectedAt", row -> row.contact().connectedAt()),
            new Column("disconnectedAt", ClientSummary::disconnectedAt),
            new Column("disconnectReason", row -> row.lastSeen().disconnectReason()),
            new Column("user", row -> row.contact().user()),
            new Column("address", row -> row.contact().address()),
            new Column("listener", row -> row.contact().listener()),
            new Column("protocol", row -> row.contact().protocol()),
            new Column("node", row -> row.contact().node()),
            new Column("certificateIssuer", row -> attribute(row, CertificateAttributes.ISSUER)),
            new Column("certificateSerial", row -> attribute(row, CertificateAttributes.SERIAL)),
            new Column("certificateExpires", row -> attribute(row, CertificateAttributes.EXPIRES)),
            new Column("subscriptions", ClientSummary::subscriptions),
            new Column("queueMessages", ClientSummary::queueMessages),
            new Column("dropped", ClientSummary::dropped));

    private ClientExport() {}

    /** Returns an attribute of a client, or null. */
    public static @Nullable String attribute(ClientSummary client, String name) {
        Map<String, String> attributes = client.contact().attributes();
        return attributes == null ? null : attributes.get(name);
    }

    /** Prints the clients after a cursor, and returns what the pages lacked. */
    public static Missing print(ManagementClient node, ClientSelector selector, @Nullable String after)
            throws InterruptedException {
        String text = Csv.BYTE_ORDER_MARK + Csv.line(COLUMNS.stream().map(Column::name));
        Missing missing = Missing.NONE;
        String next = after;
        do {
            ClientList page = node.send(ClientsApi.LIST, new ClientQuery(selector, PAGE, next, null, false))
                    .value();
            text += page.clients().stream().map(ClientExport::line).collect(Collectors.joining());
            System.out.writeBytes(text.getBytes(StandardCharsets.UTF_8)); // whatever the terminal's charset
            if (System.out.checkError()) {
                throw new ConfigurationException("cannot write the output; the list is incomplete");
            }
            text = "";
            missing = missing.plus(page.missing());
            next = page.next();
        } while (next != null);
        return missing;
    }

    private static String line(ClientSummary client) {
        return Csv.line(COLUMNS.stream()
                .map(column -> column.cell.of(client))
                .map(value -> value instanceof String text ? Terminal.printable(text) : value));
    }

    /** Describes the state of a client. The session of a bridge is open even while the bridge cannot reach its remote broker. */
    public static String stateOf(ClientSummary client) {
        if (client.lastSeen().neverConnected() != null) {
            return "never connected";
        }
        if (client.lastSeen().sessionEnded() != null) {
            return "offline, no session";
        }
        boolean bridge = SessionKind.of(client.clientId()) == SessionKind.BRIDGE;
        return bridge && client.state().equals("connected")
                ? "bridge"
                : client.state().equals("away") ? "offline" : client.state();
    }
}
