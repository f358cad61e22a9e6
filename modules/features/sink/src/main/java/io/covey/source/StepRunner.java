package io.covey.source;

import io.covey.broker.publish.SinkInput;
import io.covey.broker.sink.SinkPort;
import io.covey.broker.tenant.Remainder;
import io.covey.bucket.command.DeduplicationId;
import io.covey.bucket.model.QuotaReason;
import io.covey.bucket.numbering.Derivation;
import io.covey.bucket.numbering.Issuer;
import io.covey.control.EventLoop;
import io.covey.deadletter.DeadLetterQueueId.Owner;
import io.covey.protocol.Message;
import io.covey.protocol.pacing.Backoff;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Runs steps in order, with one write in flight: publishes their messages, retries those that a quota rejects, and
 * stores dead letters. Receivers deduplicate by the steps' numbers, so another node may run the same steps again, even
 * concurrently [exactly once]. Confined to the event loop of its port.
 */
final class StepRunner {

    private static final Backoff RETRY_MICROS = new Backoff(20_000, 5_000_000);

    private static final int WINDOW_MAX = 1 << 16;

    private final SourceSettings settings;
    private final SourceMonitor monitor;
    private final SinkPort port;
    private final String publisher;
    private final Listener listener;
    private final int maxAttempts;
    private final boolean replays;
    private final String issuer;
    private final String sinkRecordIssuer;
    private final ArrayDeque<Step> steps = new ArrayDeque<>();

    /** The receivers that lack the message of an unfinished step, by its number. Its retries still go to all. */
    private final Map<Long, Step.Receivers> missing = new HashMap<>();

    private EventLoop.@Nullable Cancellable retry;
    private long incarnation;
    private int attempts;
    /** The most messages of the next write. It starts again at 1 after a rejection, and doubles. */
    private int window = WINDOW_MAX;

    private boolean writing;
    private @Nullable Runnable stopped;

    /** Receives the progress of a runner. */
    interface Listener {

        /** Reports that the first step has to be retried. */
        void blocked(Step step, String reason);

        /** Reports that the steps before this one have finished, or all of them if it is null. */
        void advanced(@Nullable Step next);

        /** Reports a new dead letter. */
        default void deadLettered() {}
    }

    /**
     * Creates a runner.
     *
     * @param numbering the name under which the numbers of its steps are unique
     * @param replays whether the steps are from dead letters, which get one attempt and may exceed their limit
     */
    StepRunner(Source source, SinkPort port, String numbering, boolean replays, Listener listener) {
        this.settings = source.settings();
        this.monitor = source.monitor();
        this.port = port;
        this.publisher = settings.clientId();
        this.listener = listener;
        this.replays = replays;
        this.maxAttempts = replays ? 1 : settings.policy.maxAttempts();
        this.issuer = Issuer.KAFKA.source(numbering);
        // A sink may have made the record of a client event, so its loss must not raise another one.
        this.sinkRecordIssuer = Issuer.REPUBLISHED_KAFKA.source(numbering);
    }

    /**
     * Starts the next steps, after all earlier ones have finished.
     *
     * @param era must not decrease; within one, numbers must grow
     */
    void run(List<Step> next, long era) {
        incarnation = era;
        steps.addAll(next);
        proceed();
    }

    /** Starts no more writes, and calls {@code done} after the one in flight. */
    void stop(Runnable done) {
        stopped = done;
        if (retry != null) {
            retry.cancel();
        }
        if (!writing) {
            done.run();
        }
    }

    private void proceed() {
        writing = false;
        // Also ends a wait for a full receiver.
        while (!steps.isEmpty() && isExpired(steps.element())) {
            monitor.skipped(SkipReason.EXPIRED);
            finish(1);
        }
        if (stopped != null) {
            listener.advanced(steps.peek());
            stopped.run();
        } else if (steps.isEmpty()) {
            listener.advanced(null);
        } else if (port.mayServe()) { // [lease required to serve]
            if (attempts == 0) {
                listener.advanced(steps.element());
            }
            writing = true;
            if (steps.element().input() == null) {
                deadLetter(steps.element());
            } else {
                publish();
            }
        }
    }

    private boolean isExpired(Step step) {
        SinkInput input = step.input();
        return input != null && input.message().isExpired(port.loop().clusterMillis());
    }

    private void finish(int count) {
        for (int i = 0; i < count; i++) {
            Step finished = steps.remove();
            if (!missing.isEmpty()) {
                missing.remove(finished.number());
            }
            attempts = 0;
        }
    }

    /** Later steps can finish synchronously, so each continues in a new task, which keeps the stack flat. */
    private void proceedLater() {
        port.loop().submit(this::proceed);
    }

    private void publish() {
        long floor = steps.element().number();
        long nowMillis = port.loop().clusterMillis();
        List<SinkPort.Numbered> messages = new ArrayList<>(Math.min(window, steps.size()));
        for (Step step : steps) {
            SinkInput input = step.input();
            if (input == null || messages.size() == window) {
                break;
            }
            String source = RecordConverter.isFromSink(step.record()) ? sinkRecordIssuer : issuer;
            Step.Receivers only = step.missing();
            messages.add(new SinkPort.Numbered(
                    new DeduplicationId(source, incarnation, step.number(), floor),
                    stamped(input, nowMillis),
                    only == null ? null : only.queues()));
        }
        port.publishRecords(publisher, messages, new Completion(messages));
    }

    private static SinkInput stamped(SinkInput input, long nowMillis) {
        Message old = input.message();
        return old.publishedAtMillis() == nowMillis
                ? input
                : input.with(new Message(
                        old.topic(),
                        old.payload(),
                        old.qos(),
                        old.retain(),
                        old.properties(),
                        nowMillis,
                        old.expiresAtMillis()));
    }

    private final class Completion implements SinkPort.RepublishCallback {
        private final List<SinkPort.Numbered> messages;

        Completion(List<SinkPort.Numbered> messages) {
            this.messages = messages;
        }

        @Override
        public void missing(int index, Remainder queues) {
            SinkPort.Numbered rejected = messages.get(index);
            missing.put(
                    rejected.id().number(),
                    new Step.Receivers(rejected.input().message().topic(), queues));
        }

        @Override
        public void unmatched(int index) {
            monitor.unmatched.increment();
        }

        @Override
        public void published() {
            window = Math.min(WINDOW_MAX, 2 * window);
            count(messages.size());
            proceedLater();
        }

        @Override
        public void invalid(int published, String reason) {
            count(published);
            fail(reason);
        }

        @Override
        public void unavailable(int published, String reason) {
            count(published);
            retryOrFail(reason);
        }

        @Override
        public void rejected(int published, QuotaReason quota) {
            count(published);
            String topic =
                    Objects.requireNonNull(steps.element().input()).message().topic();
            String reason = "a receiver of " + topic + " has exceeded a quota: " + nameOf(quota);
            if (quota == QuotaReason.TENANT && settings.converter.template.servesManyTenants()) {
                fail(reason); // waiting would delay the other tenants of the partition [tenant isolation]
            } else {
                retryOrFail(reason);
            }
        }

        private void count(int published) {
            monitor.published.add(published);
            finish(published);
        }
    }

    private static String nameOf(QuotaReason quota) {
        return quota.name().toLowerCase(Locale.ROOT);
    }

    private void retryOrFail(String reason) {
        if (maxAttempts > 0 && attempts + 1 >= maxAttempts) {
            fail(reason);
        } else {
            backOff(reason);
        }
    }

    private void fail(String reason) {
        Step step = steps.remove();
        steps.addFirst(step.onlyFor(missing.getOrDefault(step.number(), step.missing()))
                .failed(reason));
        attempts = 0;
        proceedLater();
    }

    private void backOff(String reason) {
        attempts = Math.min(attempts + 1, Integer.MAX_VALUE - 1);
        window = 1;
        monitor.retried.increment();
        if (stopped != null) {
            proceedLater();
            return;
        }
        writing = false;
        retry = port.loop()
                .schedule(RETRY_MICROS.delayWithJitter(attempts, port.loop().uniqueLong()), this::proceed);
        listener.blocked(steps.element(), reason);
    }

    private void deadLetter(Step step) {
        if (replays || !monitor.areDeadLettersFull()) {
            append(step);
        } else if (settings.policy.dropsDeadLetters()) {
            monitor.dropped(step, port.loop().clusterMillis());
            finish(1);
            proceedLater();
        } else {
            backOff("the dead letters exceed their limit; replay or purge them, or raise dead-letter-bytes");
        }
    }

    /** The low watermark stays at the first row of the record, whose other rows may fail only in a later attempt. */
    private void append(Step step) {
        long floor = step.number() >> Step.ROW_BITS << Step.ROW_BITS;
        port.append(
                Owner.SOURCES.named(settings.name).clientId(),
                List.of(SourceLetters.encode(step)),
                new DeduplicationId(Derivation.DEAD_LETTER.of(issuer), incarnation, step.number(), floor),
                rejection -> appended(step, rejection));
    }

    private void appended(Step step, @Nullable QuotaReason rejection) {
        if (rejection != null) {
            backOff("the dead-letter queue has exceeded a quota: " + nameOf(rejection));
            return;
        }
        monitor.deadLettered(step, port.loop().clusterMillis());
        listener.deadLettered();
        finish(1);
        proceedLater();
    }
}
