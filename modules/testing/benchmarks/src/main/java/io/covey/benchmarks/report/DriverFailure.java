package io.covey.benchmarks.report;

/** Thrown when a run cannot be completed, with a one-line message for the operator. */
public final class DriverFailure extends RuntimeException {

    public DriverFailure(String message) {
        super(message);
    }
}
