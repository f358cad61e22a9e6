package io.covey.broker.runtime;

import io.covey.control.EventLoop;
import java.util.ArrayList;
import org.jspecify.annotations.Nullable;

/**
 * A hierarchical timer wheel that multiplexes many deadlines onto one event loop timer. Setting, moving and clearing
 * take constant time. Deadlines are in cluster milliseconds and fire up to one slot late. Confined to the shard's event
 * loop.
 *
 * <p>There are two rings of slots, each slot with a list of timers. The near ring spans four seconds. A later timer
 * waits in a wide slot of the far ring, and moves to the near ring when that slot begins. The far ring spans four
 * minutes; a timer beyond that is revisited once per span.
 */
public final class TimerWheel {
    /** The width of a slot: how late a timer may fire. */
    static final int SLOT_MILLIS = 4;

    /** How many slots of the near ring are as wide as one of the far ring. */
    private static final int NEAR_PER_FAR = 64;

    static final int FAR_SLOT_MILLIS = NEAR_PER_FAR * SLOT_MILLIS;

    /** The number of slots in each ring. */
    private static final int SLOTS = 1024;

    private static final long SPAN_MILLIS = (long) SLOTS * SLOT_MILLIS;

    private final EventLoop loop;

    /** The near ring, followed by the far ring. */
    private final @Nullable Timer[] slots = new @Nullable Timer[2 * SLOTS];

    private final ArrayList<Timer> firing = new ArrayList<>();
    private int armed;
    /** The absolute number of the near slot up to which all timers have fired. */
    private long passed;

    private EventLoop.@Nullable Cancellable wake;
    private long wakeSlot = Long.MAX_VALUE;

    public TimerWheel(EventLoop loop) {
        this.loop = loop;
    }

    /** One deadline that can be moved. */
    public static final class Timer {
        private final Runnable due;
        private long dueMillis = Long.MAX_VALUE;
        private int slot = -1;
        private boolean firing;
        private @Nullable Timer next;
        private @Nullable Timer previous;

        public Timer(Runnable due) {
            this.due = due;
        }
    }

    /** Sets the timer to this time, unless it is already set to an earlier one. */
    public void atLatest(Timer timer, long dueMillis) {
        if (dueMillis < timer.dueMillis) {
            clear(timer);
            timer.dueMillis = dueMillis;
            insert(timer);
        }
    }

    /**
     * Like {@link #atLatest}, but a distant timer fires up to {@link #FAR_SLOT_MILLIS} early, together with others, and
     * its owner must then set it again. This saves wake-ups for deadlines that usually move before they fire, such as
     * Keep Alive.
     */
    public void shortlyBefore(Timer timer, long dueMillis) {
        if (dueMillis < timer.dueMillis) {
            boolean distant = dueMillis > loop.clusterMillis() + FAR_SLOT_MILLIS;
            atLatest(timer, distant ? dueMillis - Math.floorMod(dueMillis, FAR_SLOT_MILLIS) : dueMillis);
        }
    }

    /** Cancels the timer. */
    public void clear(Timer timer) {
        timer.dueMillis = Long.MAX_VALUE;
        timer.firing = false;
        if (timer.slot >= 0) {
            unlink(timer);
        }
    }

    /** Stops the wheel. No timer fires afterwards. */
    public void close() {
        if (wake != null) {
            wake.cancel();
            wake = null;
        }
        wakeSlot = Long.MIN_VALUE;
    }

    private void insert(Timer timer) {
        if (armed == 0) {
            // The clock may have stepped before the node started serving.
            passed = Math.floorDiv(loop.clusterMillis(), SLOT_MILLIS);
        }
        // Rounded up, so that a timer never fires before its time.
        long number = Math.max(passed + 1, Math.floorDiv(timer.dueMillis - 1, SLOT_MILLIS) + 1);
        if (number < passed + SLOTS) {
            link(timer, nearSlot(number));
            wakeBy(number);
        } else {
            long far = Math.min(farNumber(number), farNumber(passed) + SLOTS - 1);
            link(timer, farSlot(far));
            wakeBy(far * NEAR_PER_FAR);
        }
    }

    /** Returns the number of the far slot that contains this near slot. */
    private static long farNumber(long nearNumber) {
        return Math.floorDiv(nearNumber, NEAR_PER_FAR);
    }

    private static int nearSlot(long number) {
        return Math.floorMod(number, SLOTS);
    }

    private static int farSlot(long farNumber) {
        return SLOTS + Math.floorMod(farNumber, SLOTS);
    }

    private void link(Timer timer, int slot) {
        Timer first = slots[slot];
        timer.slot = slot;
        timer.next = first;
        timer.previous = null;
        if (first != null) {
            first.previous = timer;
        }
        slots[slot] = timer;
        armed++;
    }

    private void unlink(Timer timer) {
        if (timer.previous == null) {
            slots[timer.slot] = timer.next;
        } else {
            timer.previous.next = timer.next;
        }
        if (timer.next != null) {
            timer.next.previous = timer.previous;
        }
        timer.next = null;
        timer.previous = null;
        timer.slot = -1;
        armed--;
    }

    private void wakeBy(long number) {
        if (number >= wakeSlot) {
            return;
        }
        if (wake != null) {
            wake.cancel();
        }
        wakeSlot = number;
        long delayMillis = Math.max(0, number * SLOT_MILLIS - loop.clusterMillis());
        // Capped, so that a clock that was set back cannot suspend the wheel for long.
        wake = loop.schedule(Math.min(delayMillis, SPAN_MILLIS) * 1_000, this::turn);
    }

    private void turn() {
        wake = null;
        wakeSlot = Long.MAX_VALUE;
        long now = loop.clusterMillis();
        long until = Math.floorDiv(now, SLOT_MILLIS);
        long first = Math.max(passed + 1, until - SLOTS + 1);
        long firstFar = Math.max(farNumber(passed) + 1, farNumber(until) - SLOTS + 1);
        for (long number = first; number <= until && armed > 0; number++) {
            passed = number;
            fire(nearSlot(number), now);
        }
        passed = Math.max(passed, until);
        for (long far = firstFar; far <= farNumber(until) && armed > 0; far++) {
            fire(farSlot(far), now);
        }
        wakeForNext();
    }

    /** Fires the due timers of a slot. All are unlinked first, because a timer that fires may set or clear others. */
    private void fire(int slot, long now) {
        Timer timer = slots[slot];
        while (timer != null) {
            Timer next = timer.next;
            unlink(timer);
            if (timer.dueMillis <= now) {
                timer.dueMillis = Long.MAX_VALUE;
                timer.firing = true;
                firing.add(timer);
            } else {
                insert(timer);
            }
            timer = next;
        }
        for (int i = 0; i < firing.size(); i++) {
            Timer next = firing.get(i);
            if (next.firing) {
                next.firing = false;
                next.due.run();
            }
        }
        firing.clear();
    }

    private void wakeForNext() {
        if (armed == 0) {
            return;
        }
        long number = passed + 1;
        while (number < passed + SLOTS && !hasTimers(number)) {
            number++;
        }
        wakeBy(number);
    }

    /** Returns whether this near slot, or a far slot that begins with it, has timers. */
    private boolean hasTimers(long number) {
        return slots[nearSlot(number)] != null
                || number % NEAR_PER_FAR == 0 && slots[farSlot(farNumber(number))] != null;
    }
}
