package io.covey.bucket;

/** Shared instances of the results that have no fields. */
final class EmptyResults {
    static final Result DONE = new Result.Done();
    static final Result FENCED = new Result.Fenced();

    private EmptyResults() {}
}
