package io.covey.cli;

import io.covey.config.ConfigurationException;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.Locale;
import java.util.concurrent.Callable;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/**
 * {@code covey sessions}: lists or deletes sessions. By default, the sessions that have been offline longest come
 * first.
 */
@Command(
        name = "sessions",
        description = {
            "Lists or deletes the sessions of a running cluster.",
            "Example: covey sessions 'sensor-*' --offline 30d --delete"
        })
final class SessionsCommand implements Callable<Integer> {
    private static final String PATH = "/api/v1/sessions";
    private static final Pattern AGE = Pattern.compile("(\\d{1,9})([smhd]?)");
    private static final int INCOMPLETE = 1;

    /** The sort order of the list. {@code ABSENT} is a synonym of {@code OFFLINE}. */
    enum Order {
        OFFLINE,
        ABSENT,
        QUEUE
    }

    @Parameters(
            arity = "0..1",
            paramLabel = "CLIENT-ID",
            description = "only these client ids; * matches any characters")
    @Nullable
    String clientIds;

    @Option(
            names = {"--offline", "--absent"},
            paramLabel = "TIME",
            description = "only sessions that have been offline for at least this long, such as 90s, 15m, 12h, 30d")
    @Nullable
    String offline;

    @Option(
            names = "--order",
            paramLabel = "ORDER",
            description = "offline: longest offline first; queue: largest queue first (default: offline)")
    Order order = Order.OFFLINE;

    @Option(
            names = "--max",
            paramLabel = "COUNT",
            description = "maximum number of rows, 1 to 1000 (default: ${DEFAULT-VALUE})")
    int max = 50;

    @Option(
            names = {"--delete", "--end"},
            description = "delete the selected offline sessions, including their subscriptions and queues")
    boolean delete;

    @Option(names = "--json", description = "print the response as JSON")
    boolean json;

    @CommandLine.Mixin
    ManagementAddress node = new ManagementAddress();

    @Override
    public Integer call() throws InterruptedException {
        if (delete && clientIds == null && offline == null) {
            throw new ConfigurationException(
                    "--delete requires a client id, --offline or both; '*' selects all sessions");
        }
        StringBuilder query = new StringBuilder();
        if (clientIds != null) {
            query.append("&match=").append(URLEncoder.encode(clientIds, StandardCharsets.UTF_8));
        }
        if (offline != null) {
            query.append("&absentSeconds=").append(seconds("--offline", offline));
        }
        ManagementClient client = node.client();
        JsonObject response = delete
                ? client.send("DELETE", PATH + "?" + query)
                : client.send(
                        "GET",
                        PATH + "?limit=" + max + "&order=" + (order == Order.QUEUE ? "queue" : "absent") + query);
        int missing = response.getInteger("partitionsMissing");
        if (json) {
            System.out.println(response.encodePrettily());
        } else if (delete) {
            System.out.println(response.getInteger("ended") + " sessions deleted");
        } else {
            print(response.getJsonArray("sessions"), response.getInteger("selected"));
        }
        if (missing > 0) {
            System.err.println("covey: " + missing + " partitions timed out; retry the command");
        }
        return missing > 0 ? INCOMPLETE : 0;
    }

    private static void print(JsonArray sessions, int selected) {
        String format = "%-30s %-24s %13s %14s %12s %9s%n";
        System.out.printf(
                format, "CLIENT ID", "OFFLINE SINCE", "SUBSCRIPTIONS", "QUEUE MESSAGES", "QUEUE BYTES", "DROPPED");
        for (int i = 0; i < sessions.size(); i++) {
            JsonObject session = sessions.getJsonObject(i);
            System.out.printf(
                    format,
                    OperatorCommand.printable(session.getString("clientId")),
                    session.getBoolean("connected") ? "connected" : session.getString("disconnectedAt"),
                    session.getInteger("subscriptions"),
                    session.getInteger("queueMessages"),
                    session.getLong("queueBytes"),
                    session.getLong("dropped"));
        }
        System.out.println(sessions.size() + " of " + selected + " sessions");
    }

    static long seconds(String option, String time) {
        Matcher parts = AGE.matcher(time.strip().toLowerCase(Locale.ROOT));
        if (!parts.matches()) {
            throw new ConfigurationException(
                    option + ": '" + time + "' is not allowed; expected a time such as 90s, 15m, 12h or 30d");
        }
        long count = Long.parseLong(parts.group(1));
        return switch (parts.group(2)) {
            case "m" -> count * 60;
            case "h" -> count * 3_600;
            case "d" -> count * 86_400;
            default -> count;
        };
    }
}
