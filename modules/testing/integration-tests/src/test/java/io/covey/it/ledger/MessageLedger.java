package io.covey.it.ledger;

import java.time.Duration;
import java.time.LocalTime;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BinaryOperator;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/**
 * Accounts for every message of a test with real processes, and collects the violations. An acknowledged message must
 * reach each of its receivers intact and without a stall, or be dropped and reported for a reason that the workload called for.
 *
 * <p>Thread-safe.
 */
@NullMarked
public final class MessageLedger {
    /** Above the longest failover that docs/concepts/guarantees.md allows for the failure of one node. */
    static final long STALL_MILLIS = 30_000;

    private static final int VIOLATIONS_MAX = 20;

    private record Wait(long millis, long endMillis) {
        static final BinaryOperator<Wait> LONGER = BinaryOperator.maxBy(Comparator.comparingLong(Wait::millis));
    }

    private static final class Inbox {
        final LedgerReceiver receiver;
        final Map<Integer, LedgerAccount> accounts = new TreeMap<>();
        long waitingSinceMillis;
        Wait longestWait;
        boolean checksEachStream;

        Inbox(LedgerReceiver receiver, long nowMillis) {
            this.receiver = receiver;
            this.waitingSinceMillis = nowMillis;
            this.longestWait = new Wait(0, nowMillis);
        }
    }

    private final LongSupplier clockMillis;
    private final List<LedgerAccount.Source> sources = new ArrayList<>();
    private final Map<String, Inbox> inboxes = new LinkedHashMap<>();
    private final Map<String, Long> reported = new TreeMap<>();
    private final Map<String, Long> unverifiable = new TreeMap<>();
    private final List<String> violations = new ArrayList<>();
    private final Map<String, Long> violationCounts = new TreeMap<>();
    private long purged;
    private long rejected;
    private boolean outage;
    private boolean wasDenied;

    public MessageLedger(LongSupplier clockMillis) {
        this.clockMillis = clockMillis;
    }

    public synchronized MessageStream newStream(String topic, MessageStream.Shape shape) {
        MessageStream stream = new MessageStream(sources.size(), topic, shape);
        sources.add(new LedgerAccount.Source(stream));
        return stream;
    }

    /** Declares that a receiver gets all messages of these streams, and none of an undeclared one. */
    public synchronized void expect(LedgerReceiver receiver, List<MessageStream> streams) {
        Inbox inbox = inboxes.computeIfAbsent(receiver.name(), name -> new Inbox(receiver, clockMillis.getAsLong()));
        for (MessageStream stream : streams) {
            inbox.accounts.put(stream.id(), new LedgerAccount(sources.get(stream.id()), receiver.guarantee()));
        }
    }

    /** Like {@link #expect}, but other messages do not count as progress while the oldest one of a stream waits. */
    public synchronized void expectProgressOfEachStream(LedgerReceiver receiver, List<MessageStream> streams) {
        expect(receiver, streams);
        inboxes.get(receiver.name()).checksEachStream = true;
    }

    public synchronized void allowReorderingAtQos2(String receiver) {
        inboxes.get(receiver)
                .accounts
                .replaceAll((id, account) -> account.source.stream.shape().qos() == 2
                        ? new LedgerAccount(account.source, LedgerReceiver.Guarantee.UNORDERED)
                        : account);
    }

    /** Lets later messages overtake those of a receiver that are at least this old now. */
    public synchronized void allowOvertaking(String receiver, long ageMillis) {
        long sentBeforeMillis = clockMillis.getAsLong() - ageMillis;
        inboxes.get(receiver).accounts.values().forEach(account -> account.allowOvertaking(sentBeforeMillis));
    }

    /** Returns the number of a message that is about to be sent. */
    public synchronized int nextNumber(MessageStream stream) {
        List<Long> sent = sources.get(stream.id()).sentMillis;
        sent.add(clockMillis.getAsLong());
        return sent.size() - 1;
    }

    /** Records that a publisher is about to send an unacknowledged message again. */
    public synchronized void resending(MessageStream stream, int number) {
        sources.get(stream.id()).resent.set(number);
    }

    /**
     * Records a will whose connection closed without a successful CONNACK. A stalled node may process that CONNECT
     * after the client's next one, so the will may follow later ones.
     */
    public synchronized void unacceptedWill(MessageStream stream, int number) {
        sources.get(stream.id()).unacceptedWills.set(number);
    }

    public synchronized void acknowledged(MessageStream stream, int number) {
        LedgerAccount.Source source = sources.get(stream.id());
        if (number >= source.restoredBelow) {
            source.acknowledged.set(number);
        }
    }

    public synchronized void rejected() {
        rejected++;
    }

    public synchronized long rejections() {
        return rejected;
    }

    public synchronized void received(String receiver, byte[] payload) {
        Inbox inbox = inboxes.get(receiver);
        LedgerAccount account = inbox.accounts.get(MessageStream.idOf(payload));
        int number = MessageStream.numberOf(payload);
        if (account == null
                || number < 0
                || number >= account.source.sentMillis.size()
                || !Arrays.equals(payload, account.source.stream.payload(number))) {
            violation("corrupt or misrouted: receiver=%s stream=%d number=%d bytes=%d"
                    .formatted(receiver, MessageStream.idOf(payload), number, payload.length));
            return;
        }
        received(receiver, account.source.stream, number);
    }

    /** Records an arrival whose payload the caller has checked. */
    public synchronized void received(String receiver, MessageStream stream, int number) {
        Inbox inbox = inboxes.get(receiver);
        LedgerAccount account = inbox.accounts.get(stream.id());
        long now = clockMillis.getAsLong();
        // A redelivery loop is not progress, but a restore legitimately redelivers whole queues.
        if ((!account.has(number) && !inbox.checksEachStream) || number < account.source.restoredBelow) {
            inbox.waitingSinceMillis = now;
        }
        String violated = account.receive(number, now);
        if (violated != null) {
            violationCounts.merge(violated, 1L, Long::sum);
            violation(describe(violated, inbox, account, number));
        }
    }

    /** Checks for lost messages and stalled receivers. Call it about once a second. */
    public synchronized void check() {
        for (Inbox inbox : inboxes.values()) {
            for (LedgerAccount account : inbox.accounts.values()) {
                BitSet lost = account.lost();
                if (!lost.isEmpty()) {
                    violation(describe("lost", inbox, account, lost.nextSetBit(0)) + " count=" + lost.cardinality());
                }
            }
            checkProgress(inbox, clockMillis.getAsLong());
        }
    }

    private void checkProgress(Inbox inbox, long now) {
        boolean waiting = false;
        if (!outage && inbox.receiver.ready().getAsBoolean()) {

            for (LedgerAccount account : inbox.accounts.values()) {
                int first = account.outstanding(now).findFirst().orElse(-1);
                if (first >= 0 && account.dueMillis(first) <= now) {
                    waiting = true;
                    long since = inbox.checksEachStream
                            ? Math.max(inbox.waitingSinceMillis, account.oldestSince(first, now))
                            : inbox.waitingSinceMillis;
                    long waited = now - since;
                    inbox.longestWait = Wait.LONGER.apply(inbox.longestWait, new Wait(waited, now));
                    if (waited > STALL_MILLIS) {
                        violation(describe("stalled or lost", inbox, account, first));
                    }
                }
            }
        }
        if (!waiting) {
            inbox.waitingSinceMillis = now;
        }
    }

    private static String describe(String what, Inbox inbox, LedgerAccount account, int number) {
        return "%s: receiver=%s topic=%s number=%d"
                .formatted(what, inbox.receiver.name(), account.source.stream.topic(), number);
    }

    /** Suspends the progress check while an action has deliberately made the cluster unavailable. */
    public synchronized void setOutage(boolean outage) {
        this.outage = outage;
    }

    /** Starts or ends a period in which the ACL denies a receiver its messages. */
    public synchronized void setDenied(String receiver, boolean denied) {
        wasDenied = true;
        inboxes.get(receiver).accounts.values().forEach(account -> account.setDenied(denied));
    }

    /** Records that an action is about to purge or recall this many messages, which nodes report as deleted or cancelled. */
    public synchronized void purging(int count) {
        purged += count;
    }

    /** Records drops that a node has reported. */
    public synchronized void reported(String reason, long count) {
        reported.merge(reason, count, Long::sum);
        boolean wasPurged = (reason.equals("deleted") || reason.equals("cancelled")) && reportedDrops(reason) <= purged;
        if (!reason.equals("expired") && !wasPurged && !(reason.equals("not_authorized") && wasDenied)) {
            violation("dropped without cause: reason=" + reason + " count=" + count);
        }
    }

    public synchronized long reportedDrops(String reason) {
        return reported.getOrDefault(reason, 0L);
    }

    /** Returns, by reason, how many permitted drops no node has reported. */
    public synchronized Map<String, Long> unreportedDrops() {
        long now = clockMillis.getAsLong();
        Map<String, Long> drops = new TreeMap<>();
        accounts(inbox -> true).forEach(account -> drops.merge(account.dropReason(), account.dropped(now), Long::sum));
        drops.replaceAll((reason, count) -> count - reportedDrops(reason) - unverifiable.getOrDefault(reason, 0L));
        drops.values().removeIf(count -> count <= 0);
        return drops;
    }

    /** Waives the reports that are still missing, because a failed node may have taken its last counts with it. */
    public synchronized void nodeFailed() {
        unreportedDrops().forEach((reason, count) -> unverifiable.merge(reason, count, Long::sum));
    }

    /** Returns what has been acknowledged so far, which a backup that begins now must preserve. */
    public synchronized List<BitSet> checkpoint() {
        return sources.stream()
                .map(source -> (BitSet) source.acknowledged.clone())
                .toList();
    }

    /** Returns to a checkpoint: later messages need not arrive, and all that were sent so far may arrive again. */
    public synchronized void restore(List<BitSet> checkpoint) {
        for (LedgerAccount.Source source : sources) {
            source.acknowledged.and(checkpoint.get(source.stream.id()));
            source.restoredBelow = source.sentMillis.size();
        }
    }

    /** Counts the acknowledged messages that must still reach the selected receivers. */
    public synchronized long outstanding(Predicate<LedgerReceiver> receivers) {
        long now = clockMillis.getAsLong();
        return accounts(receivers)
                .mapToLong(account -> account.outstanding(now).count())
                .sum();
    }

    /** Returns the features for which no acknowledged message is outstanding, so that a fault could lose none. */
    public synchronized List<String> idleFeatures() {
        return inboxes.values().stream()
                .map(inbox -> inbox.receiver.feature())
                .distinct()
                .filter(feature -> outstanding(receiver -> receiver.feature().equals(feature)) == 0)
                .toList();
    }

    /** Returns whether a receiver has all of its messages that were acknowledged at a {@link #checkpoint}. */
    public synchronized boolean hasReached(String receiver, List<BitSet> checkpoint) {
        long now = clockMillis.getAsLong();
        return inboxes.get(receiver).accounts.values().stream()
                .allMatch(
                        account -> account.outstanding(now).noneMatch(checkpoint.get(account.source.stream.id())::get));
    }

    /** Returns the messages that were acknowledged at a {@link #checkpoint} and have not arrived, for each account. */
    public synchronized Map<String, List<Integer>> missing(List<BitSet> checkpoint) {
        long now = clockMillis.getAsLong();
        Map<String, List<Integer>> missing = new TreeMap<>();
        inboxes.forEach((name, inbox) -> inbox.accounts.forEach((id, account) -> missing.put(
                "receiver=" + name + " topic=" + account.source.stream.topic(),
                account.outstanding(now).filter(checkpoint.get(id)::get).boxed().toList())));
        missing.values().removeIf(List::isEmpty);
        return missing;
    }

    /** Counts the arrivals that were {@link LedgerAccount#DUPLICATED} or {@link LedgerAccount#REORDERED}. */
    public synchronized long count(String violation) {
        return violationCounts.getOrDefault(violation, 0L);
    }

    public synchronized long redeliveries() {
        return accounts(receiver -> true).mapToLong(LedgerAccount::redelivered).sum();
    }

    public synchronized BitSet acknowledged(MessageStream stream) {
        return (BitSet) sources.get(stream.id()).acknowledged.clone();
    }

    public synchronized long acknowledgements() {
        return sources.stream()
                .mapToLong(source -> source.acknowledged.cardinality())
                .sum();
    }

    private Stream<LedgerAccount> accounts(Predicate<LedgerReceiver> receivers) {
        return inboxes.values().stream()
                .filter(inbox -> receivers.test(inbox.receiver))
                .flatMap(inbox -> inbox.accounts.values().stream());
    }

    public synchronized void violation(String description) {
        if (violations.size() < VIOLATIONS_MAX && !violations.contains(description)) {
            violations.add(description);
        }
    }

    /** Returns the first violations. */
    public synchronized List<String> violations() {
        return List.copyOf(violations);
    }

    /** Formats a table with one row for each feature, and the time of day by which to find its longest wait in logs. */
    public synchronized String table() {
        return table(LocalTime.now(ZoneId.systemDefault()));
    }

    synchronized String table(LocalTime timeOfDay) {
        String row = "%-14s %12s %9s %8s %8s %12s %13s %9s%n";
        StringBuilder table = new StringBuilder(row.formatted(
                "feature", "acknowledged", "arrived", "dropped", "missing", "redelivered", "longest wait", "until"));
        Map<String, Wait> waits = new LinkedHashMap<>();
        inboxes.values().forEach(inbox -> waits.merge(inbox.receiver.feature(), inbox.longestWait, Wait.LONGER));
        long now = clockMillis.getAsLong();
        waits.forEach((feature, wait) -> {
            List<LedgerAccount> all =
                    accounts(receiver -> receiver.feature().equals(feature)).toList();
            long acknowledged = all.stream()
                    .mapToLong(each -> each.source.acknowledged.cardinality())
                    .sum();
            long dropped = all.stream().mapToLong(each -> each.dropped(now)).sum();
            long missing = all.stream()
                    .mapToLong(each -> each.outstanding(now).count())
                    .sum();
            long redelivered =
                    all.stream().mapToLong(LedgerAccount::redelivered).sum();
            long arrived = acknowledged - dropped - missing;
            String until = "%tT".formatted(timeOfDay.minus(Duration.ofMillis(now - wait.endMillis())));
            table.append(row.formatted(
                    feature, acknowledged, arrived, dropped, missing, redelivered, wait.millis() + " ms", until));
        });
        return table
                + "rejected publishes: %d; reported drops: %s; reports waived after node failures: %s"
                        .formatted(rejected, reported, unverifiable);
    }
}
