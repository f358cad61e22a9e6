package io.covey.testkit.time;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A process on a host. It is running, frozen (its events are deferred, as after SIGSTOP) or dead. Node incarnations are
 * modelled as child processes, which may end before their parent.
 */
public final class SimulatedProcess {
    private static final long WAKING_MILLIS = 100;

    private final Deque<Runnable> waiting = new ArrayDeque<>();
    private final Deque<Runnable> endOfTurn = new ArrayDeque<>();
    private final int host;
    private final long id;
    private final @Nullable SimulatedProcess whole;
    private final List<SimulatedProcess> parts = new ArrayList<>();
    private boolean alive = true;
    private boolean frozen;
    private boolean running;
    private long frozenSinceMillis;
    private long frozenMillis;
    private long thawedMillis = Long.MIN_VALUE / 2;

    /** @param id a unique process id */
    public SimulatedProcess(int host, long id) {
        this(host, id, null);
    }

    private SimulatedProcess(int host, long id, @Nullable SimulatedProcess whole) {
        this.host = host;
        this.id = id;
        this.whole = whole;
    }

    /** Starts a child process. */
    public SimulatedProcess part(long partId) {
        SimulatedProcess part = new SimulatedProcess(host, partId, this);
        parts.add(part);
        return part;
    }

    public int host() {
        return host;
    }

    public long id() {
        return id;
    }

    public boolean isAlive() {
        return alive && (whole == null || whole.alive);
    }

    public boolean isFrozen() {
        return whole == null ? frozen : whole.frozen;
    }

    /** Runs an action as one event loop turn, followed by the end-of-turn tasks. */
    void run(Runnable action) {
        if (!isAlive()) {
            return;
        }
        if (isFrozen()) {
            waiting.add(action);
            return;
        }
        running = true;
        action.run();
        while (isAlive() && !endOfTurn.isEmpty()) {
            endOfTurn.remove().run();
        }
        running = false;
    }

    public void atEndOfTurn(Runnable action) {
        if (!running) {
            throw new IllegalStateException("atEndOfTurn called outside an event loop turn");
        }
        endOfTurn.add(action);
    }

    /** Kills the process immediately, like SIGKILL. */
    public void kill() {
        alive = false;
        waiting.clear();
        endOfTurn.clear();
    }

    public void freeze(long nowMillis) {
        frozen = true;
        frozenSinceMillis = nowMillis;
    }

    /** Returns the time of a clock that pauses while the process is frozen. */
    public long unfrozenMillis(long nowMillis) {
        if (whole != null) {
            return whole.unfrozenMillis(nowMillis);
        }
        return (frozen ? frozenSinceMillis : nowMillis) - frozenMillis;
    }

    /**
     * Returns when the process last ran. For a process that exits as soon as it resumes, that is when it was frozen.
     */
    public long lastRanMillis(long nowMillis) {
        if (whole != null) {
            return whole.lastRanMillis(nowMillis);
        }
        return frozen || nowMillis - thawedMillis < WAKING_MILLIS ? frozenSinceMillis : nowMillis;
    }

    /** Resumes the process and runs the deferred events in order. */
    public void thaw(EventQueue events) {
        frozen = false;
        thawedMillis = events.nowMillis();
        frozenMillis += events.nowMillis() - frozenSinceMillis;
        flush(events);
        parts.forEach(part -> part.flush(events));
    }

    private void flush(EventQueue events) {
        while (!waiting.isEmpty()) {
            events.after(0, this, waiting.remove());
        }
    }
}
