package io.covey.bucket.retained;

import io.covey.bucket.slot.SortedSlots;
import java.util.Arrays;
import java.util.function.IntPredicate;
import org.jspecify.annotations.Nullable;

/**
 * Sorts the retained topics by their name at one level, and then in {@link TopicOrder}. With it, a filter such as
 * {@code site/+/device7/status} visits only the topics that have {@code device7} at that level. Each replica builds it
 * by itself, in slices, once reads need it.
 */
final class LevelIndex {
    /** The blocks of {@link SortedSlots} are about two thirds full. */
    private static final int ENTRY_BYTES = 6;

    final SortedSlots sorted = new SortedSlots();

    private final int level;
    private final Topics topics;
    /** The last topic that was indexed, or null if the index is complete. */
    private @Nullable String indexedThrough = "";

    private int size;

    /** Gives access to the stored topics without decoding them. */
    interface Topics {
        /** Applies a comparison to the UTF-8 bytes of the topic in a slot. */
        int compare(int slot, Comparison comparison);
    }

    /** Compares a topic, which is a range of an array, with a key. */
    interface Comparison {
        int of(byte[] bytes, int from, int length);
    }

    LevelIndex(int level, Topics topics) {
        this.level = level;
        this.topics = topics;
    }

    long bytes() {
        return (long) ENTRY_BYTES * size;
    }

    /** Returns the topic after which the next slice begins, or null if the index is complete. */
    @Nullable
    String indexedThrough() {
        return indexedThrough;
    }

    /** Adds the topic that follows {@link #indexedThrough}. */
    void extend(RetainedValue value) {
        indexedThrough = value.topic();
        added(value);
    }

    void complete() {
        indexedThrough = null;
    }

    /** Records a message on a topic that had none. */
    void added(RetainedValue value) {
        byte[] name = indexedName(value);
        if (name != null) {
            sorted.add(value.slot, isAfter(name, value.topicUtf8(), false));
            size++;
        }
    }

    /** Records the removal of a message, while its slot still has it. */
    void removing(RetainedValue value) {
        byte[] name = indexedName(value);
        if (name != null) {
            sorted.remove(isAfter(name, value.topicUtf8(), false));
            size--;
        }
    }

    /** Returns null if a later slice will index the topic, or if it has too few levels. */
    private byte @Nullable [] indexedName(RetainedValue value) {
        if (indexedThrough != null && TopicOrder.LEVEL_BY_LEVEL.compare(value.topic(), indexedThrough) > 0) {
            return null;
        }
        byte[] topic = value.topicUtf8();
        int start = startOfLevel(topic, 0, topic.length);
        return start > topic.length ? null : Arrays.copyOfRange(topic, start, endOfLevel(topic, start, topic.length));
    }

    /** Returns the predicate for {@link SortedSlots} that finds the position of a topic with this name at the level. */
    IntPredicate isAfter(byte[] name, byte[] topic, boolean orEqual) {
        Comparison order = (bytes, from, length) -> {
            int byName = compareName(bytes, from, length, name);
            return byName != 0 ? byName : TopicOrder.compareUtf8(bytes, from, length, topic);
        };
        return slot -> topics.compare(slot, order) >= (orEqual ? 0 : 1);
    }

    /** Compares the name that the topic in a slot has at this level with another one. */
    int compareName(int slot, byte[] name) {
        return topics.compare(slot, (bytes, from, length) -> compareName(bytes, from, length, name));
    }

    /** Returns how many topics have this name at the level. */
    int count(byte[] name) {
        return sorted.seek(slot -> compareName(slot, name) >= 0)
                .distanceTo(sorted.seek(slot -> compareName(slot, name) > 0));
    }

    private int compareName(byte[] bytes, int from, int length, byte[] name) {
        int start = startOfLevel(bytes, from, from + length);
        return Arrays.compare(bytes, start, endOfLevel(bytes, start, from + length), name, 0, name.length);
    }

    /** Returns an offset beyond {@code end} if the topic has too few levels. */
    private int startOfLevel(byte[] bytes, int from, int end) {
        int start = from;
        for (int i = 0; i < level && start <= end; i++) {
            start = endOfLevel(bytes, start, end) + 1;
        }
        return start;
    }

    private static int endOfLevel(byte[] bytes, int start, int end) {
        int at = start;
        while (at < end && bytes[at] != '/') {
            at++;
        }
        return at;
    }
}
