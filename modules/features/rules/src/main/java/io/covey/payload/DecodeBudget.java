package io.covey.payload;

/** Bounds the time, memory and stack of a decoder. Its methods throw an unchecked exception at the limit. */
public interface DecodeBudget {
    /** A decoded value takes up to about 100 bytes of heap, like one of JSON. */
    int STEPS_PER_VALUE = 4;

    void charge(long steps);

    /** Charges for reading or producing this many bytes or characters. */
    void chargeBytes(long bytes);

    /** Checks the nesting level of a map or array. */
    void enter(int depth);
}
