package io.covey.server.health;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.covey.broker.Node;
import io.covey.broker.spi.BucketGateway;
import io.covey.broker.spi.NoOpEvents;
import io.covey.broker.spi.NodeSettings;
import io.covey.bucket.batch.Batch;
import io.covey.bucket.model.BucketLimits;
import io.covey.connection.spi.AuthenticationStep;
import io.covey.control.EventLoop;
import io.covey.control.NodeLifecycle;
import io.covey.local.BucketMemoryTracker;
import io.covey.local.LocalBuckets;
import io.covey.protocol.ReasonCode;
import io.covey.wire.loop.VertxEventLoops;
import io.vertx.core.Vertx;
import io.vertx.core.VertxOptions;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import java.util.function.IntPredicate;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.slf4j.LoggerFactory;

/** Tests a node with real event loops and buckets. Some partitions can be kept from answering. */
@Timeout(120)
class AnswersTest {
    private static final int PARTITIONS = 7;

    private final Logger logger = (Logger) LoggerFactory.getLogger("io.covey.server.ReadinessProbe");
    private final ListAppender<ILoggingEvent> told = new ListAppender<>();
    private final LocalBuckets buckets = new LocalBuckets(
            PARTITIONS,
            BucketLimits.DEFAULT,
            new BucketMemoryTracker(PARTITIONS, 1L << 40, (reason, count) -> {}),
            System::currentTimeMillis,
            (reason, cause) -> {
                throw new AssertionError(reason, cause);
            });
    private final Vertx vertx = Vertx.vertx(new VertxOptions().setEventLoopPoolSize(2));
    private final Queue<Runnable> held = new ConcurrentLinkedQueue<>();
    private volatile IntPredicate silent = partition -> false;
    private long seconds;
    private final ReadinessProbe readinessProbe = new ReadinessProbe(() -> TimeUnit.SECONDS.toNanos(seconds));

    @BeforeEach
    @Timeout(120)
    void start() throws Exception {
        told.start();
        logger.addAppender(told);
        VertxEventLoops loops =
                VertxEventLoops.deploy(vertx, 2, 0, System::currentTimeMillis).await(30, TimeUnit.SECONDS);
        CountDownLatch serving = new CountDownLatch(1);
        NodeLifecycle lifecycle = new NodeLifecycle() {
            @Override
            public void serving() {
                serving.countDown();
            }

            @Override
            public void restart(String reason) {
                throw new AssertionError(reason);
            }
        };
        Node node = new Node(
                NodeSettings.SINGLE,
                1,
                loops.loops(),
                shard -> gateway(loops.loops().get(shard)),
                (target, message) -> {},
                (connect, address, answer) -> answer.accept(AuthenticationStep.of(ReasonCode.NOT_AUTHORIZED)),
                new NoOpEvents(),
                lifecycle);
        node.ownedPartitions(buckets.ownedPartitions());
        node.start(buckets.begin(1));
        assertThat(serving.await(30, TimeUnit.SECONDS)).isTrue();
        readinessProbe.probe(node);
        await(readinessProbe::hasSucceeded);
    }

    /** A gateway that holds the batches of silent partitions back. Any thread may release a batch, which then goes on from its shard's loop. */
    private BucketGateway gateway(EventLoop loop) {
        BucketGateway gateway = buckets.gateway(loop);
        return new BucketGateway() {
            @Override
            public int partitionCount() {
                return gateway.partitionCount();
            }

            @Override
            public void submit(int partition, Batch batch, BatchCallback answer) {
                if (silent.test(partition)) {
                    held.add(() -> loop.submit(() -> gateway.submit(partition, batch, answer)));
                } else {
                    gateway.submit(partition, batch, answer);
                }
            }
        };
    }

    @AfterEach
    void stop() throws Exception {
        readinessProbe.probe(null);
        logger.detachAppender(told);
        vertx.close().await(30, TimeUnit.SECONDS);
        buckets.close();
    }

    /** Waits for answers while the clock of {@link ReadinessProbe} stands still. */
    private void await(BooleanSupplier condition) throws InterruptedException {
        while (!condition.getAsBoolean()) {
            readinessProbe.poll();
            TimeUnit.MILLISECONDS.sleep(2);
        }
    }

    private void pass(int count) {
        for (int i = 0; i < count; i++) {
            seconds++;
            readinessProbe.poll();
        }
    }

    @Test
    void anIdleNodeIsProbedOnceAMinuteAndImmediatelyWhenWorkWaits() throws Exception {
        AtomicBoolean idle = new AtomicBoolean(true);
        readinessProbe.slowDownWhile(idle::get);
        silent = partition -> true;
        pass(59);
        assertThat(readinessProbe.silentSeconds()).isZero();

        idle.set(false);
        pass(ReadinessProbe.TIMEOUT_SECONDS + 1);
        assertThat(readinessProbe.condition().met()).isFalse();
    }

    @Test
    void aGatewayThatNeverAnswersTakesReadinessAwayAfterTheTimeThatATakeoverMayTake() {
        assertThat(readinessProbe.condition().met()).isTrue();
        silent = partition -> true;
        pass(ReadinessProbe.TIMEOUT_SECONDS - 1);
        assertThat(readinessProbe.condition().met())
                .as("a takeover, or a busy node")
                .isTrue();
        assertThat(told.list).isEmpty();

        pass(10);
        assertThat(readinessProbe.condition().met()).isFalse();
        assertThat(readinessProbe.condition().detail())
                .containsPattern("no response for 3\\d s; pending: a CONNECT at event loop \\d for partition \\d");
        assertThat(readinessProbe.silentSeconds()).isGreaterThanOrEqualTo(ReadinessProbe.TIMEOUT_SECONDS);
        pass(100);
        assertThat(told.list).as("said once").hasSize(1);
    }

    @Test
    void theFirstAnswerMakesItReadyAgain() throws Exception {
        silent = partition -> true;
        pass(60);
        await(() -> !held.isEmpty());
        assertThat(readinessProbe.condition().met()).isFalse();
        silent = partition -> false;
        await(() -> {
            for (Runnable late = held.poll(); late != null; late = held.poll()) {
                late.run();
            }
            return readinessProbe.condition().met();
        });
        assertThat(readinessProbe.silentSeconds()).isZero();
        assertThat(told.list).hasSize(2);
    }

    @Test
    void onePartitionThatDoesNotAnswerLeavesTheNodeToTheClientsOfTheOthers() throws Exception {
        silent = partition -> partition == 3;
        for (int i = 0; i < 300; i++) {
            pass(1);
            // On a busy machine the event loops need more real time to answer than the test lets pass.
            await(() -> readinessProbe.silentSeconds() < ReadinessProbe.TIMEOUT_SECONDS / 2);
            assertThat(readinessProbe.condition().met()).isTrue();
        }
        assertThat(told.list).isEmpty();
    }

    @Test
    void aProcessThatStoodStillDoesNotCountThatTime() throws Exception {
        pass(3);
        seconds += 3_600;
        readinessProbe.poll();
        assertThat(readinessProbe.condition().met()).isTrue();
        await(() -> readinessProbe.silentSeconds() == 0);
    }
}
