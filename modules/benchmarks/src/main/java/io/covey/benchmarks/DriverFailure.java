package io.covey.benchmarks;

/** Thrown when a run cannot be completed, with a one-line message for the operator. */
final class DriverFailure extends RuntimeException {

    DriverFailure(String message) {
        super(message);
    }
}
