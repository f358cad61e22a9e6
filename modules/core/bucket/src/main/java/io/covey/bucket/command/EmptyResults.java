package io.covey.bucket.command;

/** Shared instances of the results that carry no data. */
public final class EmptyResults {
    public static final Result DONE = new Result.Done();
    public static final Result FENCED = new Result.Fenced();

    /** The result of the no-op that {@code Batch.forLog} substitutes for a query. */
    public static final Result NO_SESSION = new Result.SessionDescribed(null);

    private EmptyResults() {}
}
