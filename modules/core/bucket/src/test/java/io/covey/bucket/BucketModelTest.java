package io.covey.bucket;

import static org.assertj.core.api.Assertions.assertThat;

import io.covey.bucket.batch.Batch;
import io.covey.bucket.batch.BatchOutcome;
import io.covey.bucket.batch.ResultCodec;
import io.covey.bucket.batch.RouteDelta;
import io.covey.bucket.command.Command;
import io.covey.bucket.command.OutboxEffect;
import io.covey.bucket.command.OutboxEntry;
import io.covey.bucket.command.Result;
import io.covey.bucket.model.BucketLimits;
import io.covey.bucket.model.QueueOverflow;
import io.covey.protocol.ByteWriter;
import io.covey.routing.ShardAddress;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Random commands give the answers of a naive model. */
@Tag("sampled")
class BucketModelTest {
    private static final long SEED = 7_301L;
    private static final int RUNS = Boolean.getBoolean("covey.sample") ? 8 : 15;
    private static final int BATCHES = 800;

    /** Small queues and windows, so that random commands reach their limits. */
    private static final BucketLimits LIMITS = new BucketLimits(12, 1 << 30, 1L << 40, 3);

    @Test
    void aBucketAnswersLikeItsModel() {
        for (int run = 0; run < RUNS; run++) {
            run(SEED + run, LIMITS);
        }
    }

    @Test
    void aWillThatIsReportedAgainKeepsItsNumber() {
        run(7_347, LIMITS);
        run(7_604, LIMITS.withCounts(4, 3, 1L << 40));
    }

    @ParameterizedTest
    @EnumSource(QueueOverflow.class)
    @Tag("slow")
    void aBucketKeepsItsBoundsLikeItsModel(QueueOverflow overflow) {
        for (int run = 0; run < RUNS; run++) {
            run(SEED + RUNS + run, LIMITS.withQueueOverflow(overflow).withCounts(4, 3, 1L << 40));
        }
    }

    private static void run(long seed, BucketLimits limits) {
        RandomCommands commands = new RandomCommands(seed);
        RandomCommands operator = new RandomCommands(-seed);
        ModelBucket model = new ModelBucket(limits);
        Bucket bucket = new Bucket(limits);
        bucket.keepDecoded((int) (seed % 8));
        ShardAddress sender = new ShardAddress(1, 0);
        Set<String> routes = new TreeSet<>();
        long now = 1_000_000;
        for (int i = 1; i <= BATCHES; i++) {
            now += commands.random.nextInt(4) == 0 ? commands.random.nextInt(4_000) : 0;
            model.begin(now);
            List<Command> batch = new ArrayList<>();
            List<Result> expected = new ArrayList<>();
            for (int k = commands.random.nextInt(3); k >= 0; k--) {
                Command command = commands.next(model, commands.shard(), now);
                if (commands.random.nextInt(200) == 0) {
                    command = commands.nodeGone();
                }
                batch.add(command);
                expected.add(model.apply(command));
            }
            if (operator.random.nextInt(25) == 0) {
                batch.add(operator.deleteRetained(model));
                expected.add(model.apply(batch.getLast()));
            }
            if (commands.random.nextInt(50) == 0) {
                bucket = TestBucket.copy(bucket, limits);
            }
            ApplyContext applyContext = new ApplyContext(9, ApplyContext.STANDALONE_TERM, true, node -> true, now);
            BatchOutcome.Applied applied =
                    (BatchOutcome.Applied) bucket.apply(new Batch(sender, i, now, batch), applyContext);
            int number = i;
            Supplier<String> context = () -> "seed %d, batch %d: %s%nexpected %s%nactual %s"
                    .formatted(seed, number, batch, expected, applied.result());
            compareOutbox(applied.result().outbox(), model, context);
            // The order of simultaneous wills is unspecified, but a later batch may report one again, with its number.
            applied.result().outbox().forEach(entry -> model.outbox.replace(entry.number(), entry));
            follow(routes, applied.result().routes());
            assertThat(routes).describedAs(context).isEqualTo(model.filters());
            assertThat(render(applied.result().results())).describedAs(context).isEqualTo(render(expected));
        }
    }

    /** Applies a change of the routes, and checks that it adds no known filter and removes no unknown one. */
    private static void follow(Set<String> routes, RouteDelta delta) {
        assertThat(delta.changed())
                .isEqualTo(!delta.added().isEmpty() || !delta.removed().isEmpty());
        delta.added().forEach(filter -> assertThat(routes.add(filter)).isTrue());
        delta.removed().forEach(filter -> assertThat(routes.remove(filter)).isTrue());
    }

    /** Compares without the numbers, since one Tick may publish several wills in any order. */
    private static void compareOutbox(List<OutboxEntry> actual, ModelBucket model, Supplier<String> context) {
        assertThat(actual.stream().map(BucketModelTest::withoutNumber).sorted().toList())
                .describedAs(context)
                .isEqualTo(model.created().stream()
                        .map(BucketModelTest::withoutNumber)
                        .sorted()
                        .toList());
        assertThat(actual.stream().map(OutboxEntry::number).sorted().toList())
                .describedAs(context)
                .isEqualTo(model.created().stream()
                        .map(OutboxEntry::number)
                        .sorted()
                        .toList());
    }

    private static String withoutNumber(OutboxEntry entry) {
        OutboxEffect.PublishWill will = TestBucket.will(entry);
        return will.clientId() + " " + TestBucket.text(will.message()) + " "
                + will.message().publishedAtMillis() + " " + will.message().expiresAtMillis();
    }

    private static String render(List<Result> results) {
        return results.stream().map(BucketModelTest::render).collect(Collectors.joining("\n"));
    }

    /** All fields of a result that the model knows, as text. */
    private static String render(Result result) {
        Result known = result;
        if (result instanceof Result.SessionDescribed described && described.session() != null) {
            known = new Result.SessionDescribed(withoutBytes(described.session()));
        } else if (result instanceof Result.TickResult) {
            known = new Result.TickResult(List.of());
        } else if (result instanceof Result.NodeList) {
            known = new Result.NodeList(List.of());
        } else if (result instanceof Result.RetainedPage page) {
            known = new Result.RetainedPage(page.messages(), page.more(), "");
        }
        ByteWriter out = new ByteWriter(64);
        ResultCodec.write(out, known);
        return known.getClass().getSimpleName() + " " + Arrays.toString(out.toByteArray());
    }

    private static Result.SessionDescription withoutBytes(Result.SessionDescription session) {
        return new Result.SessionDescription(
                session.clientId(),
                session.epoch(),
                session.owner(),
                session.expirySeconds(),
                session.disconnectedAtMillis(),
                session.subscriptions(),
                new Result.QueueStatistics(
                        session.queue().messages(),
                        0,
                        session.queue().oldestPublishedAtMillis(),
                        session.queue().inFlight(),
                        session.queue().droppedByLimit(),
                        session.queue().droppedByExpiry()),
                session.receivedUnreleased());
    }
}
