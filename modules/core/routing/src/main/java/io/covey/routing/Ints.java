package io.covey.routing;

/** Copy-on-write operations on int arrays. */
final class Ints {
    private Ints() {}

    /** Returns a copy with this value inserted at the index. */
    static int[] inserted(int[] values, int at, int value) {
        int[] longer = new int[values.length + 1];
        System.arraycopy(values, 0, longer, 0, at);
        longer[at] = value;
        System.arraycopy(values, at, longer, at + 1, values.length - at);
        return longer;
    }

    /** Returns a copy without the value at the index. */
    static int[] removed(int[] values, int at) {
        int[] shorter = new int[values.length - 1];
        System.arraycopy(values, 0, shorter, 0, at);
        System.arraycopy(values, at + 1, shorter, at, shorter.length - at);
        return shorter;
    }
}
