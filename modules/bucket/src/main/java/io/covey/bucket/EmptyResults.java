package io.covey.bucket;

/** Results without fields: one object of each serves for all commands. */
final class EmptyResults {
    static final Result DONE = new Result.Done();
    static final Result FENCED = new Result.Fenced();

    private EmptyResults() {}
}
