package io.covey.benchmarks;

import com.sun.management.OperatingSystemMXBean;
import io.covey.benchmarks.report.DriverFailure;
import io.covey.benchmarks.report.Options;
import io.covey.bucket.command.Command;
import io.covey.protocol.Message;
import io.covey.protocol.Properties;
import io.covey.protocol.QoS;
import io.covey.routing.Subscription;
import java.lang.management.ManagementFactory;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.Callable;
import picocli.CommandLine;
import picocli.CommandLine.Option;

/**
 * Measures the memory and CPU time of a node's connections, sessions, subscriptions and messages, at a given count and
 * at ten times that count. It fills the broker's data structures directly, without network or disk.
 */
@CommandLine.Command(
        name = "scripts/bench footprint",
        mixinStandardHelpOptions = true,
        description =
                "Measures the memory and CPU time per connection, session, subscription and message, at N and at 10 N.")
public final class Scale implements Callable<Integer> {
    private static final int TIMES = 10;
    private static final int PAYLOAD_BYTES = 64;
    private static final int MESSAGES_EACH = 10;
    private static final int TOPICS_MATCHED = 200_000;
    private static final String CONNECTIONS = "connections of one event loop";

    /** The idle period: twice the interval in which a node checks all connections against their buckets. */
    private static final int QUIET_MILLIS = 10_000;

    @Option(
            names = "--count",
            paramLabel = "N",
            description =
                    "the smaller number of connections, subscriptions, sessions or messages (default: ${DEFAULT-VALUE})",
            defaultValue = "100000")
    int count = 100_000;

    @Option(names = "--only", paramLabel = "TEXT", description = "run only the rows whose name contains this text")
    String only = "";

    /** One row of the result table: its name and its workload. */
    private record Case(String name, Workload fill) {}

    /**
     * Adds {@code count} items to a node. Returns topics that match some of them, or none if there is nothing to match.
     */
    private interface Workload {
        List<String> into(ScaleNode node, int count);
    }

    private record Results(double bytesEach, double microsEach, double matchNanos) {}

    /** Prints the table, and exits with code 0. */
    public static void main(String[] args) {
        System.exit(new CommandLine(new Scale()).execute(args));
    }

    @Override
    public Integer call() throws InterruptedException {
        Options.requireRange("--count", count, 1_000, 100_000_000);
        List<Case> cases = List.of(
                new Case("subscriptions, 10,000 a session", (node, n) -> subscribe(node, n, 10_000, true, Scale::own)),
                new Case("  to device/ID/#", (node, n) -> subscribe(node, n, 10_000, true, Scale::subtree)),
                new Case("  to device/ID/+/set", (node, n) -> subscribe(node, n, 10_000, true, Scale::commands)),
                new Case("subscriptions, 10 a session", (node, n) -> subscribe(node, n, 10, true, Scale::own)),
                new Case("  without a session", (node, n) -> subscribe(node, n, 10, false, Scale::own)),
                new Case("  to 1 of 1,000 filters with +", (node, n) -> subscribe(node, n, 10, true, Scale::common)),
                new Case("sessions, connected", Scale::connect),
                new Case("messages queued, 10 a session", Scale::queue),
                new Case("retained messages, 64 bytes", Scale::retain));
        String small = String.format(Locale.ROOT, "%,d", count);
        String large = String.format(Locale.ROOT, "%,d", (long) count * TIMES);
        if (cases.stream().anyMatch(each -> each.name.contains(only))) {
            System.out.printf("%-34s %21s %21s %21s%n", "", "bytes each", "us each", "ns to match a topic");
            System.out.printf("%-34s %10s %10s %10s %10s %10s %10s%n", "", small, large, small, large, small, large);
            printCases(cases);
        }
        if (CONNECTIONS.contains(only)) {
            System.out.printf("%n%-34s %10s %10s%n", CONNECTIONS, small, large);
            printConnections();
        }
        return 0;
    }

    private void printCases(List<Case> cases) {
        measure(cases.get(0), Math.min(count, 100_000)); // warm-up
        for (Case each : cases) {
            if (each.name.contains(only)) {
                Results few = measure(each, count);
                Results many = measure(each, Math.multiplyExact(count, TIMES));
                System.out.printf(
                        Locale.ROOT,
                        "%-34s %10.0f %10.0f %10.2f %10.2f %10.0f %10.0f%n",
                        each.name,
                        few.bytesEach,
                        many.bytesEach,
                        few.microsEach,
                        many.microsEach,
                        few.matchNanos,
                        many.matchNanos);
            }
        }
    }

    private void printConnections() throws InterruptedException {
        ScaleConnections.measure(Math.min(count, 100_000), 1); // warm-up
        ScaleConnections.Results few = ScaleConnections.measure(count, QUIET_MILLIS);
        ScaleConnections.Results many = ScaleConnections.measure(Math.multiplyExact(count, TIMES), QUIET_MILLIS);
        printRow("bytes each, with a subscription", few.bytes(), many.bytes());
        printRow("us to connect", few.connectMicros(), many.connectMicros());
        printRow("us to subscribe", few.subscribeMicros(), many.subscribeMicros());
        printRow("us for a ping", few.pingMicros(), many.pingMicros());
        printRow("us per second while idle", few.quietMicros(), many.quietMicros());
        printRow("ms of the longest loop stall", few.longestWorkMillis(), many.longestWorkMillis());
    }

    private static void printRow(String name, double few, double many) {
        System.out.printf(Locale.ROOT, "  %-32s %10.2f %10.2f%n", name, few, many);
    }

    private static Results measure(Case each, int count) {
        long before = usedBytes();
        long start = cpuNanos();
        ScaleNode node = new ScaleNode();
        List<String> topics = each.fill.into(node, count);
        double micros = (cpuNanos() - start) / 1e3;
        double bytes = usedBytes() - before - 100.0 * topics.size();
        return new Results(bytes / count, micros / count, topics.isEmpty() ? 0 : matchNanos(node, topics));
    }

    private static double matchNanos(ScaleNode node, List<String> topics) {
        long found = 0;
        long start = 0;
        for (int pass = 0; pass < 2; pass++) { // the first pass is a warm-up
            start = threadNanos();
            for (int i = 0; i < TOPICS_MATCHED; i++) {
                found += node.match(topics.get(i % topics.size()));
            }
        }
        if (found == 0) {
            throw new DriverFailure("no topic matched a subscription");
        }
        return (threadNanos() - start) / (double) TOPICS_MATCHED;
    }

    /**
     * Returns the CPU time of the whole process, including garbage collection. Unlike elapsed time, it does not depend
     * on other load.
     */
    static long cpuNanos() {
        return ManagementFactory.getPlatformMXBean(OperatingSystemMXBean.class).getProcessCpuTime();
    }

    static long threadNanos() {
        return ManagementFactory.getThreadMXBean().getCurrentThreadCpuTime();
    }

    /** Returns the live heap size, measured after a garbage collection. */
    static long usedBytes() {
        System.gc();
        return Runtime.getRuntime().totalMemory() - Runtime.getRuntime().freeMemory();
    }

    /** Generates the filter of a numbered subscription, or a topic that matches it. */
    private interface TopicGenerator {
        String name(int number, boolean filter);
    }

    private static String own(int number, boolean filter) {
        return "site/" + number % 1_000 + "/device/" + (1_000_000 + number) + "/temperature";
    }

    static String subtree(int number, boolean filter) {
        return "device/" + (1_000_000 + number) + (filter ? "/#" : "/command/reset");
    }

    private static String commands(int number, boolean filter) {
        return "device/" + (1_000_000 + number) + (filter ? "/+/set" : "/valve/set");
    }

    private static String common(int number, boolean filter) {
        return "site/" + number % 1_000 + "/device/" + (filter ? "+" : number) + "/temperature";
    }

    private static List<String> subscribe(
            ScaleNode node, int count, int each, boolean persistent, TopicGenerator naming) {
        List<String> topics = new ArrayList<>();
        int step = Math.max(1, count / 10_000);
        for (int from = 0; from < count; from += each) {
            ScaleNode.Client client = node.connect(clientId(from / each), persistent);
            List<Subscription> some = new ArrayList<>(100);
            for (int i = from; i < Math.min(count, from + each); i++) {
                some.add(new Subscription(naming.name(i, true), QoS.AT_LEAST_ONCE, false, false, 0, 0));
                if (some.size() == 100) {
                    node.subscribe(client, some);
                    some = new ArrayList<>(100);
                }
                if (i % step == 0) {
                    topics.add(naming.name(i, false));
                }
            }
            node.subscribe(client, some);
        }
        return topics;
    }

    static String clientId(int number) {
        return String.format("sensor-%013d", number);
    }

    private static List<String> connect(ScaleNode node, int count) {
        for (int i = 0; i < count; i++) {
            node.connect(clientId(i), true);
        }
        return List.of();
    }

    private static List<String> queue(ScaleNode node, int count) {
        for (int i = 0; i < count / MESSAGES_EACH; i++) {
            String filter = own(i, true);
            ScaleNode.Client client = node.connect(clientId(i), true);
            node.subscribe(client, List.of(new Subscription(filter, QoS.AT_LEAST_ONCE, false, false, 0, 0)));
            node.disconnect(client);
            for (int message = 0; message < MESSAGES_EACH; message++) {
                node.append(client.clientId(), new Command.Append(message(own(i, false), false), "", null, List.of()));
            }
        }
        return List.of();
    }

    private static List<String> retain(ScaleNode node, int count) {
        for (int i = 0; i < count; i++) {
            node.retain(new Command.StoreRetained(message(own(i, false), true), null));
        }
        return List.of();
    }

    private static Message message(String topic, boolean retain) {
        return new Message(
                topic, new byte[PAYLOAD_BYTES], QoS.AT_LEAST_ONCE, retain, Properties.EMPTY, 1_000_000, Message.NEVER);
    }
}
