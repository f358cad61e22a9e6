package io.covey.wire;

/** The machine lacks an address that the node needs to start. Unlike after a configuration error, a retry may work. */
public final class AddressMissingException extends RuntimeException {
    private static final long serialVersionUID = 1;

    /** @param message one complete line for the operator */
    public AddressMissingException(String message) {
        super(message, null, false, false);
    }
}
