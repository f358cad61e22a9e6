package io.covey.admin;

import io.covey.bucket.ApplyContext;
import io.covey.bucket.Bucket;
import io.covey.bucket.batch.Batch;
import io.covey.bucket.batch.BatchOutcome;
import io.covey.bucket.command.Command;
import io.covey.bucket.command.DeduplicationId;
import io.covey.bucket.command.MaintenanceCommand;
import io.covey.bucket.command.Result;
import io.covey.bucket.model.BucketLimits;
import io.covey.protocol.Message;
import io.covey.routing.ShardAddress;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.Supplier;

/** A real bucket behind a transport that can reject requests and lose responses. */
final class TestPartition implements RecordTransport {
    enum Fault {
        NONE,
        NOT_SERVING,
        REQUEST_LOST,
        RESPONSE_LOST
    }

    volatile Supplier<Fault> faults = () -> Fault.NONE;
    volatile long nowMillis = 1_000_000;
    private Bucket bucket = new Bucket(BucketLimits.DEFAULT);
    private long sequence;

    /** Selects the writes that wait for {@link #applyDelayed}, and get no response. */
    volatile Predicate<List<Message>> isDelayed = records -> false;

    private final List<Command> delayed = new CopyOnWriteArrayList<>();

    void applyDelayed() {
        apply(List.copyOf(delayed));
        delayed.clear();
    }

    /** Replaces the bucket, as after the loss of all replicas. */
    synchronized void restartEmpty() {
        bucket = new Bucket(BucketLimits.DEFAULT);
        sequence = 0;
    }

    synchronized void advance(long millis) {
        nowMillis += millis;
        apply(List.of(new Command.Tick()));
    }

    synchronized List<Result> apply(List<Command> commands) {
        BatchOutcome outcome = bucket.apply(
                new Batch(new ShardAddress(1, 0), ++sequence, nowMillis, commands),
                new ApplyContext(1, ApplyContext.STANDALONE_TERM, true, node -> true, nowMillis));
        return ((BatchOutcome.Applied) outcome).result().results();
    }

    private <T> void request(Supplier<T> work, Consumer<Optional<T>> done) {
        switch (faults.get()) {
            case NONE -> done.accept(Optional.of(work.get()));
            case NOT_SERVING -> done.accept(Optional.empty());
            case RESPONSE_LOST -> {
                var unused = work.get();
            }
            case REQUEST_LOST -> {}
        }
    }

    @Override
    public int partitionCount() {
        return 1;
    }

    @Override
    public void find(int partition, Command.ReadRetained read, Consumer<Optional<Result.RetainedPage>> done) {
        request(() -> (Result.RetainedPage) apply(List.of(read)).get(0), done);
    }

    @Override
    public void read(int partition, long afterVersion, Consumer<Optional<Result.AdminChanges>> done) {
        request(
                () -> (Result.AdminChanges) apply(List.of(new MaintenanceCommand.ReadAdminChanges(afterVersion)))
                        .get(0),
                done);
    }

    @Override
    public void write(List<Message> records, long token, Consumer<Optional<List<Result.RetainedStored>>> done) {
        List<Command> commands = records.stream()
                .<Command>map(each -> new Command.StoreRetained(each, DeduplicationId.ofLock(token)))
                .toList();
        if (isDelayed.test(records)) {
            delayed.addAll(commands);
            return;
        }
        request(
                () -> apply(commands).stream()
                        .map(Result.RetainedStored.class::cast)
                        .toList(),
                done);
    }
}
