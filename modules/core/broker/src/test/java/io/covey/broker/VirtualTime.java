package io.covey.broker;

import io.covey.control.EventLoop;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.PriorityQueue;

/** Virtual time and what is to happen in it: one thread for all loops, in a fixed order. */
public final class VirtualTime {
    private static final long EPOCH_MILLIS = 1_700_000_000_000L;

    private final PriorityQueue<Event> events = new PriorityQueue<>();
    private final Deque<Runnable> endOfTurn = new ArrayDeque<>();
    private long nowMicros = 1_000_000;
    private long numbers;
    private long unique = 1_000;

    /** So much later than asked for a loop does what it was to do at a time, as a busy one does. */
    public long lateMicros;

    /** How many turns the loops have made. */
    public int turns;

    private record Event(long atMicros, long number, Runnable action, boolean[] cancelled)
            implements Comparable<Event> {
        @Override
        public int compareTo(Event other) {
            return atMicros != other.atMicros
                    ? Long.compare(atMicros, other.atMicros)
                    : Long.compare(number, other.number);
        }
    }

    public EventLoop.Cancellable after(long delayMicros, Runnable action) {
        boolean[] cancelled = new boolean[1];
        events.add(new Event(nowMicros + Math.max(0, delayMicros), numbers++, action, cancelled));
        return () -> cancelled[0] = true;
    }

    /** Runs an action as a turn of its own. */
    public void turn(Runnable action) {
        turns++;
        action.run();
        while (!endOfTurn.isEmpty()) {
            endOfTurn.remove().run();
        }
    }

    /** Lets this much time pass, with everything that happens in it. */
    public void pass(long millis) {
        long until = nowMicros + millis * 1_000;
        while (!events.isEmpty() && events.peek().atMicros <= until) {
            Event next = events.remove();
            nowMicros = next.atMicros;
            if (!next.cancelled[0]) {
                turn(next.action);
            }
        }
        nowMicros = until;
    }

    public long nowMicros() {
        return nowMicros;
    }

    /** A loop in this time. */
    public EventLoop loop() {
        return loop(() -> {});
    }

    /** Creates an event loop that runs {@code onSubmit} whenever it is given a task. */
    EventLoop loop(Runnable onSubmit) {
        return new EventLoop() {
            @Override
            public void submit(Runnable task) {
                onSubmit.run();
                after(0, task);
            }

            @Override
            public void atEndOfTurn(Runnable task) {
                endOfTurn.add(task);
            }

            @Override
            public Cancellable schedule(long delayMicros, Runnable task) {
                return after(delayMicros + lateMicros, task);
            }

            @Override
            public long monotonicMillis() {
                return nowMicros / 1_000;
            }

            @Override
            public long monotonicMicros() {
                return nowMicros;
            }

            @Override
            public boolean isBusy() {
                return true;
            }

            @Override
            public long clusterMillis() {
                return EPOCH_MILLIS + nowMicros / 1_000;
            }

            @Override
            public long uniqueLong() {
                return unique++;
            }
        };
    }
}
