package io.covey.bucket.command;

/** Shared instances of the results that have no fields. */
public final class EmptyResults {
    public static final Result DONE = new Result.Done();
    public static final Result FENCED = new Result.Fenced();

    private EmptyResults() {}
}
