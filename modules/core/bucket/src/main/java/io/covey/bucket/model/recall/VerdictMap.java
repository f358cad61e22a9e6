package io.covey.bucket.model.recall;

import io.covey.bucket.model.recall.RecallSelector.Verdict;
import io.covey.protocol.ByteReader;
import io.covey.protocol.ByteWriter;
import java.util.BitSet;

/** The verdicts of consecutive messages as bits, so that a recall can count any range of them without reading it again. */
public record VerdictMap(BitSet recalled, BitSet sent, BitSet newer) {
    /** Creates a map in which no message is selected. */
    public VerdictMap() {
        this(new BitSet(0), new BitSet(0), new BitSet(0));
    }

    public void set(int index, Verdict verdict) {
        switch (verdict) {
            case UNSELECTED -> {}
            case RECALLED -> recalled.set(index);
            case SENT -> sent.set(index);
            case NEWER -> newer.set(index);
        }
    }

    /** Copies another map, whose first message has this index here. */
    public void setAll(int index, VerdictMap other) {
        other.recalled.stream().forEach(i -> recalled.set(index + i));
        other.sent.stream().forEach(i -> sent.set(index + i));
        other.newer.stream().forEach(i -> newer.set(index + i));
    }

    /** Counts the messages from the first index up to, but excluding, the second. */
    public RecallCounts count(int from, int to) {
        return new RecallCounts(
                recalled.get(from, to).cardinality(),
                0,
                sent.get(from, to).cardinality(),
                newer.get(from, to).cardinality(),
                0,
                0);
    }

    /** Returns the estimated heap size. */
    public long bytes() {
        return ((long) recalled.length() + sent.length() + newer.length()) / Byte.SIZE;
    }

    public void write(ByteWriter out) {
        out.blob(recalled.toByteArray()).blob(sent.toByteArray()).blob(newer.toByteArray());
    }

    public static VerdictMap read(ByteReader in) {
        return new VerdictMap(BitSet.valueOf(in.blob()), BitSet.valueOf(in.blob()), BitSet.valueOf(in.blob()));
    }
}
