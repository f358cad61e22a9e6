package io.covey.bucket.model;

import io.covey.protocol.ByteReader;
import io.covey.protocol.ByteWriter;

/**
 * Orders the replicas of a bucket. The number increases with each batch. The generation increases with each new owner
 * and each new term of an owner. If replicas diverge, after a network partition or across disks, the cluster keeps the
 * one with the highest version and discards the others.
 *
 * <p>Counting owners is not enough, so the generation includes the term. Suppose an owner is isolated and a backup
 * takes over: both could reach the same owner count, and the replica with more batches would win even if no backup
 * confirmed them. A new owner's term is higher than any term of the removed node, so its first batch is newer than all
 * of that node's batches.
 *
 * @param generation the owner's term in the upper bits, and the count of owners within that term in the lower
 *     {@value #TERM_SHIFT} bits
 * @param number the number of batches applied
 */
public record BucketVersion(long generation, long number) implements Comparable<BucketVersion> {
    /** The version of a bucket before its first batch. */
    public static final BucketVersion ZERO = new BucketVersion(0, 0);

    /** The width of the owner count in bits, which allows 65,535 ownership changes within one term. */
    private static final int TERM_SHIFT = 16;

    /** Returns the version after an owner with the given term has applied one more batch. */
    public BucketVersion next(boolean sameOwner, long term) {
        return new BucketVersion(Math.max(lowestGeneration(sameOwner), term << TERM_SHIFT), number + 1);
    }

    /** Returns whether {@code next} can be the version after one more batch. */
    public boolean mayBeFollowedBy(BucketVersion next, boolean sameOwner) {
        return next.number == number + 1 && next.generation >= lowestGeneration(sameOwner);
    }

    private long lowestGeneration(boolean sameOwner) {
        return sameOwner ? generation : generation + 1;
    }

    @Override
    public int compareTo(BucketVersion other) {
        int byGeneration = Long.compare(generation, other.generation);
        return byGeneration != 0 ? byGeneration : Long.compare(number, other.number);
    }

    public void write(ByteWriter out) {
        out.varLong(generation).varLong(number);
    }

    public static BucketVersion read(ByteReader in) {
        return new BucketVersion(in.varLong(), in.varLong());
    }
}
