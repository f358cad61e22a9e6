package io.covey.bucket.slot;

import io.covey.protocol.Message;
import java.util.Arrays;
import java.util.BitSet;
import java.util.Objects;
import java.util.TreeSet;
import java.util.function.IntBinaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * Numbers many small values, so that their indexes can be arrays of integers, and orders them by their deadlines. Slot
 * numbers differ between replicas, so no replicated decision may depend on them.
 */
public final class SlotTable {
    public static final int NONE = -1;

    private static final int PAGE_SLOTS = 64;

    /** Has null for a page without values. */
    private @Nullable Page[] pages = new Page[0];

    private final BitSet used = new BitSet();
    /** The pages that have a deadline, by their earliest one. */
    private final TreeSet<Page> scheduled = new TreeSet<>((left, right) -> compare(left.earliest, right.earliest));

    private final IntBinaryOperator tieBreak;
    /** No slot below this one is free. */
    private int usedBelow;

    private int size;

    private static final class Page {
        private final @Nullable Object[] values = new Object[PAGE_SLOTS];
        private long @Nullable [] deadlines;
        private int earliest = NONE;
        private int size;

        long[] deadlines() {
            if (deadlines == null) {
                deadlines = new long[PAGE_SLOTS];
                Arrays.fill(deadlines, Message.NEVER);
            }
            return deadlines;
        }
    }

    /** @param tieBreak compares the values of two slots with equal deadlines, in the same way on all replicas */
    public SlotTable(IntBinaryOperator tieBreak) {
        this.tieBreak = tieBreak;
    }

    public int size() {
        return size;
    }

    /** Stores a value in the lowest free slot, and returns that slot. */
    public int add(Object value) {
        int slot = used.nextClearBit(usedBelow);
        used.set(slot);
        usedBelow = slot + 1;
        int number = slot / PAGE_SLOTS;
        if (number == pages.length) {
            pages = Arrays.copyOf(pages, 2 * number + 1);
        }
        Page page = pages[number];
        if (page == null) {
            page = new Page();
            pages[number] = page;
        }
        page.values[slot % PAGE_SLOTS] = value;
        page.size++;
        size++;
        return slot;
    }

    public Object get(int slot) {
        return Objects.requireNonNull(pageOf(slot).values[slot % PAGE_SLOTS]);
    }

    /** Replaces a value by one that has the same place in the tie-break. */
    public void set(int slot, Object value) {
        pageOf(slot).values[slot % PAGE_SLOTS] = value;
    }

    public void remove(int slot) {
        schedule(slot, Message.NEVER);
        Page page = pageOf(slot);
        page.values[slot % PAGE_SLOTS] = null;
        if (--page.size == 0) {
            pages[slot / PAGE_SLOTS] = null;
        }
        used.clear(slot);
        usedBelow = Math.min(usedBelow, slot);
        size--;
    }

    /** Returns the first used slot from this one on, or {@link #NONE}. */
    public int next(int from) {
        return used.nextSetBit(from);
    }

    /** Sets the deadline of a slot, or removes it with {@link Message#NEVER}. */
    public void schedule(int slot, long dueMillis) {
        if (dueMillis == dueMillis(slot)) {
            return;
        }
        Page page = pageOf(slot);
        if (page.earliest == slot) {
            scheduled.remove(page);
            page.deadlines()[slot % PAGE_SLOTS] = dueMillis;
            setEarliest(page, earliestFrom(slot - slot % PAGE_SLOTS));
            return;
        }
        page.deadlines()[slot % PAGE_SLOTS] = dueMillis;
        if (page.earliest == NONE) {
            setEarliest(page, slot);
        } else if (compare(slot, page.earliest) < 0) {
            scheduled.remove(page);
            setEarliest(page, slot);
        }
    }

    private int earliestFrom(int first) {
        long[] deadlines = pageOf(first).deadlines();
        int earliest = NONE;
        for (int i = 0; i < PAGE_SLOTS; i++) {
            if (deadlines[i] != Message.NEVER && (earliest == NONE || compare(first + i, earliest) < 0)) {
                earliest = first + i;
            }
        }
        return earliest;
    }

    private void setEarliest(Page page, int slot) {
        page.earliest = slot;
        if (slot != NONE) {
            scheduled.add(page);
        }
    }

    /** Returns the slot with the earliest deadline. There must be one. */
    public int earliest() {
        return scheduled.first().earliest;
    }

    /** Returns the earliest deadline, or {@link Message#NEVER}. */
    public long dueMillis() {
        return scheduled.isEmpty() ? Message.NEVER : dueMillis(earliest());
    }

    /** Returns the deadline of a slot, or {@link Message#NEVER}. */
    public long dueMillis(int slot) {
        long[] deadlines = pageOf(slot).deadlines;
        return deadlines == null ? Message.NEVER : deadlines[slot % PAGE_SLOTS];
    }

    private int compare(int left, int right) {
        int byDeadline = Long.compare(dueMillis(left), dueMillis(right));
        return byDeadline != 0 || left == right ? byDeadline : tieBreak.applyAsInt(left, right);
    }

    private Page pageOf(int slot) {
        return Objects.requireNonNull(pages[slot / PAGE_SLOTS]);
    }
}
