package io.covey.pluginhost;

import io.covey.observability.Metric;
import io.covey.plugin.Arguments;
import io.covey.plugin.RuleFunction;
import io.covey.rules.expression.FunctionCall;
import io.covey.rules.value.RuleException;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Calls a plugin's SQL function on the caller's thread, which is usually an event loop. A watchdog interrupts a call
 * that blocks, and a circuit breaker keeps a series of those from costing the node its lease. Thread-safe.
 */
final class GuardedFunction implements Consumer<FunctionCall> {
    static final int TICK_MILLIS = 100;
    /** Time is counted in ticks, so that a pause of the whole process is not blamed on the function. */
    private static final int TIMEOUT_TICKS = 10;

    private static final int SUSPENDED_TICKS = 100;
    /** Longer than a suspension, so that one more timeout after it suspends the function again. */
    private static final int PROBATION_TICKS = 300;

    private final PluginRuntime runtime;
    private final RuleFunction function;
    private final long slowNanos;
    private final LongAdder slowCalls;
    private final FailureLog failures;
    private final Map<Thread, Caller> callers = new ConcurrentHashMap<>();
    private final AtomicInteger probationTicks = new AtomicInteger();
    private final AtomicInteger suspendedTicks = new AtomicInteger();

    GuardedFunction(PluginRuntime runtime, String name, Duration slow, RuleFunction function) {
        this.runtime = runtime;
        this.function = function;
        this.slowNanos = slow.toNanos();
        this.slowCalls = runtime.meters.counter(Metric.PLUGIN_SLOW_FUNCTION_CALLS, runtime.name, name);
        this.failures = new FailureLog(runtime, "function", name);
    }

    @Override
    public void accept(FunctionCall call) {
        if (suspendedTicks.get() > 0) {
            throw reported(CallFailure.busy("has timed out repeatedly, so the function is suspended for "
                    + SUSPENDED_TICKS * TICK_MILLIS + " ms"));
        }
        Thread thread = Thread.currentThread();
        Caller caller = callers.computeIfAbsent(thread, Caller::new);
        long began = System.nanoTime();
        caller.enter();
        Throwable thrown = invoke(call, thread);
        CallFailure timeout = caller.exit();
        long nanos = System.nanoTime() - began;
        if (nanos > slowNanos) {
            slowCalls.increment();
            failures.slow(nanos);
        }
        if (timeout != null) {
            runtime.stuckCalls.decrement();
            if (probationTicks.getAndSet(PROBATION_TICKS) > 0) {
                suspendedTicks.set(SUSPENDED_TICKS);
            }
            throw ruleFailure(timeout);
        }

        if (thrown instanceof RuleException rule) {
            if (rule.reason() == RuleException.Reason.PLUGIN_ERROR) {
                throw reported(CallFailure.invalid(rule.getMessage()));
            }
            throw rule; // an argument of the wrong type is the message's fault
        }
        if (thrown != null) {
            throw reported(CallFailure.thrown(thrown, runtime.secrets));
        }
    }

    /** Returns what the function has thrown, or null. */
    private @Nullable Throwable invoke(FunctionCall call, Thread thread) {
        ClassLoader before = thread.getContextClassLoader();
        thread.setContextClassLoader(runtime.loader);
        try {
            call.complete(function.apply(new CallArguments(call)));
            return null;
        } catch (Throwable thrown) { // includes NoClassDefFoundError and StackOverflowError
            return thrown;
        } finally {
            thread.setContextClassLoader(before);
        }
    }

    private RuleException reported(CallFailure failure) {
        failures.report(failure);
        return ruleFailure(failure);
    }

    private RuleException ruleFailure(CallFailure failure) {
        String message = "the plugin " + runtime.name + " " + failure.getMessage();
        if (failure.reason == CallFailure.Reason.TIMEOUT) {
            return FunctionCall.timeout(message);
        }
        // A payload can cause an exception on every attempt, but not a missing class.
        boolean retryable = failure.reason == CallFailure.Reason.BUSY || failure.getCause() instanceof LinkageError;
        return retryable ? FunctionCall.unavailable(message) : FunctionCall.failure(message);
    }

    /** Runs the watchdog. Call it every {@link #TICK_MILLIS}. */
    void tick() {
        probationTicks.updateAndGet(ticks -> Math.max(0, ticks - 1));
        suspendedTicks.updateAndGet(ticks -> Math.max(0, ticks - 1));
        callers.keySet().removeIf(thread -> !thread.isAlive());
        callers.values()
                .forEach(caller -> caller.tick(timeout -> {
                    runtime.stuckCalls.increment();
                    failures.report(timeout);
                }));
    }

    /** The current call of one thread. Its lock keeps an interrupt from reaching the broker's own code. */
    private static final class Caller {
        private final Thread thread;
        private boolean running;
        private int ticks;
        private @Nullable CallFailure timeout;

        Caller(Thread thread) {
            this.thread = thread;
        }

        synchronized void enter() {
            running = true;
            ticks = 0;
            timeout = null;
        }

        /** Returns the call's timeout, or null if it has returned in time. */
        synchronized @Nullable CallFailure exit() {
            running = false;
            var unused = Thread.interrupted();
            return timeout;
        }

        synchronized void tick(Consumer<CallFailure> timedOut) {
            if (running && timeout == null && ++ticks > TIMEOUT_TICKS) {
                timeout = CallFailure.timeout(TIMEOUT_TICKS * TICK_MILLIS, thread);
                timedOut.accept(timeout);
                thread.interrupt();
            }
        }
    }

    private record CallArguments(FunctionCall call) implements Arguments {
        @Override
        public int size() {
            return call.size();
        }

        @Override
        public String string(int index) {
            return call.text(index);
        }

        @Override
        public byte[] bytes(int index) {
            return call.bytes(index);
        }

        @Override
        public long integer(int index) {
            return call.integer(index);
        }

        @Override
        public double number(int index) {
            return call.number(index).doubleValue();
        }

        @Override
        public @Nullable Object get(int index) {
            return call.get(index);
        }
    }
}
