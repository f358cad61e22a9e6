package io.covey.management.cluster;

import io.covey.api.ClusterApi.MemoryUsage;
import io.covey.broker.Node;
import io.covey.broker.memory.MemoryHolder;
import io.covey.broker.memory.MemoryKind;
import io.covey.broker.memory.NodeAccount;
import io.covey.broker.operator.RankingPort;
import io.covey.broker.query.QueryPage;
import io.covey.bucket.command.DelayedQuery;
import io.covey.bucket.command.RankedQuery;
import io.covey.bucket.command.Result;
import io.covey.bucket.command.SessionFilter;
import io.covey.config.Configuration;
import io.covey.management.query.RunningBroker;
import io.covey.protocol.pacing.LogThrottle;
import java.util.Arrays;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.ToLongFunction;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Reports who holds this node's memory. Thread-safe. */
final class MemoryReport {
    /** An estimate scans the buckets, so it is repeated rarely. */
    private static final long ESTIMATE_NANOS = TimeUnit.MINUTES.toNanos(2);

    private static final int SAMPLE_ITEMS = 500;

    /** Generated client ids are recognized by this many leading characters. */
    private static final int PREFIX_CHARS = 3;

    private final NodeAccount account;
    private final RunningBroker broker;
    private final Map<MemoryKind, LogThrottle> estimates = new EnumMap<>(MemoryKind.class);
    private final Map<MemoryKind, List<MemoryHolder>> stored = new ConcurrentHashMap<>();
    private final QueryRetries retries = new QueryRetries();

    MemoryReport(NodeAccount account, RunningBroker broker) {
        this.account = account;
        this.broker = broker;
    }

    MemoryUsage describe(
            Configuration settings, Map<String, Long> recentRejections, long disconnects, long droppedByDisconnects) {
        List<MemoryUsage.MemoryOfKind> kinds = Stream.of(MemoryKind.values())
                .map(kind -> describe(kind, MemoryRemedy.of(kind, settings)))
                .sorted(Comparator.comparingLong(MemoryUsage.MemoryOfKind::bytes)
                        .reversed())
                .toList();
        return new MemoryUsage(
                account.bytes(),
                account.bytesMax(),
                kinds,
                recentRejections,
                account.silentConsumers(),
                account.silentClientIds(),
                disconnects,
                droppedByDisconnects);
    }

    private MemoryUsage.MemoryOfKind describe(MemoryKind kind, MemoryRemedy remedy) {
        boolean rejected = account.rejects(kind);
        List<MemoryHolder> holders =
                rejected ? stored.getOrDefault(kind, account.largestClients(kind)) : account.largestClients(kind);
        return new MemoryUsage.MemoryOfKind(
                kind.label(),
                account.bytes(kind),
                rejected,
                remedy.text(),
                remedy.id(),
                holders.stream()
                        .filter(each -> each.bytes() > 0)
                        .map(each -> new MemoryUsage.LargeHolder(each.name(), each.bytes()))
                        .toList());
    }

    /** Starts estimating the holders of the stored kinds that the node rejects. Call it every few seconds. */
    synchronized void poll() {
        Node node = broker.serving();
        if (node == null) {
            return;
        }
        retries.poll();
        if (isDue(MemoryKind.SESSIONS)) {
            estimateSessions(node.ranking());
        }
        if (isDue(MemoryKind.RETAINED)) {
            rank(
                    node.ranking(),
                    new RankedQuery.RetainedLevel("", ""),
                    SAMPLE_ITEMS,
                    page -> divide(
                            MemoryKind.RETAINED,
                            page.first(),
                            branch -> branch.name() + "/#",
                            branch -> branch.below() + 1L));
        }
        if (isDue(MemoryKind.DELAYED)) {
            rank(
                    node.ranking(),
                    new DelayedQuery("", ""),
                    SAMPLE_ITEMS,
                    page -> divide(
                            MemoryKind.DELAYED,
                            page.first(),
                            DelayedQuery.Item::clientId,
                            item -> item.payloadBytes() + 1L));
        }
    }

    private <T> void rank(RankingPort port, RankedQuery<T> query, int max, Consumer<QueryPage<T>> done) {
        retries.run(callback -> port.rank(query, max, callback), done);
    }

    private boolean isDue(MemoryKind kind) {
        return account.rejects(kind)
                && estimates
                        .computeIfAbsent(kind, first -> new LogThrottle(ESTIMATE_NANOS))
                        .tryAcquire(System.nanoTime());
    }

    /** Divides the memory of a kind among the holders of some items, in proportion to their weights. */
    private <T> void divide(MemoryKind kind, List<T> items, Function<T, String> holder, ToLongFunction<T> weight) {
        double perWeight = (double) account.bytes(kind)
                / Math.max(1, items.stream().mapToLong(weight).sum());
        stored.put(
                kind,
                MemoryHolder.largest(
                        items.stream()
                                .collect(Collectors.groupingBy(holder, Collectors.summingLong(weight)))
                                .entrySet()
                                .stream()
                                .map(each ->
                                        new MemoryHolder(kind, each.getKey(), (long) (each.getValue() * perWeight)))));
    }

    /** Finds the commonest pattern among the sessions that went offline last, and counts its sessions. */
    private void estimateSessions(RankingPort port) {
        rank(port, sessions("*", SessionFilter.ConnectionState.AWAY), SAMPLE_ITEMS, latest -> {
            String pattern = commonestPrefix(latest.first().stream()
                            .map(Result.SessionSummary::clientId)
                            .toList()) + "*";
            rank(
                    port,
                    sessions("*", SessionFilter.ConnectionState.ANY),
                    1,
                    all -> rank(port, sessions(pattern, SessionFilter.ConnectionState.ANY), 1, matching -> {
                        int total = Math.max(all.total(), matching.total()); // either count may be partial
                        long bytes = account.bytes(MemoryKind.SESSIONS) / Math.max(1, total) * matching.total();
                        stored.put(MemoryKind.SESSIONS, List.of(new MemoryHolder(MemoryKind.SESSIONS, pattern, bytes)));
                    }));
        });
    }

    private static RankedQuery.Sessions sessions(String pattern, SessionFilter.ConnectionState state) {
        return new RankedQuery.Sessions(
                new SessionFilter(pattern, List.of(), state, false, false, 0),
                RankedQuery.SessionKey.DISCONNECTED_AT,
                true);
    }

    /** Returns the longest prefix of the largest family of client ids, without the digits of a counter. */
    private static String commonestPrefix(List<String> clientIds) {
        List<String> family = clientIds.stream()
                .sorted()
                .collect(Collectors.groupingBy(id -> id.substring(0, Math.min(id.length(), PREFIX_CHARS))))
                .values()
                .stream()
                .max(Comparator.comparingInt(List::size))
                .orElse(List.of(""));
        String first = family.get(0);
        int common = Arrays.mismatch(
                first.toCharArray(), family.get(family.size() - 1).toCharArray());
        return (common < 0 ? first : first.substring(0, common)).replaceFirst("\\d+$", "");
    }
}
