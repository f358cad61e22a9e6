package io.covey.protocol;

import java.util.ArrayList;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.Function;

/**
 * Serializes lists as a size followed by the elements. Sizes are validated, so corrupt input cannot cause a huge
 * allocation.
 *
 * <p>The read methods throw {@link IndexOutOfBoundsException} on truncated input.
 */
public final class ListCodec {
    private ListCodec() {}

    /** Writes a list. {@code element} writes each element. */
    public static <T> void write(List<T> list, BiConsumer<ByteWriter, T> element, ByteWriter out) {
        out.varInt(list.size());
        for (int i = 0; i < list.size(); i++) {
            element.accept(out, list.get(i));
        }
    }

    public static <T> List<T> read(ByteReader in, Function<ByteReader, T> element) {
        int size = count(in);
        if (size == 0) {
            return List.of();
        }
        List<T> list = new ArrayList<>(size);
        for (int i = 0; i < size; i++) {
            list.add(element.apply(in));
        }
        return list;
    }

    /** Reads an element count, and checks that the remaining input has at least one byte per element. */
    public static int count(ByteReader in) {
        int count = in.varInt();
        if (count < 0 || count > in.remaining()) {
            throw new IndexOutOfBoundsException("list size exceeds the remaining input");
        }
        return count;
    }

    /** Writes ints that are not negative. */
    public static void writeInts(int[] values, ByteWriter out) {
        out.varInt(values.length);
        for (int value : values) {
            out.varInt(value);
        }
    }

    public static int[] readInts(ByteReader in) {
        int[] values = new int[count(in)];
        for (int i = 0; i < values.length; i++) {
            values[i] = in.varInt();
        }
        return values;
    }

    /** Writes longs with delta encoding, which is compact if they mostly ascend. */
    public static void writeLongs(long[] values, ByteWriter out) {
        out.varInt(values.length);
        long before = 0;
        for (long value : values) {
            out.varLong(value - before);
            before = value;
        }
    }

    public static long[] readLongs(ByteReader in) {
        long[] values = new long[count(in)];
        long before = 0;
        for (int i = 0; i < values.length; i++) {
            before += in.varLong();
            values[i] = before;
        }
        return values;
    }
}
