package io.covey.tls;

import io.covey.config.UnusableFileException;

/** Thrown when a certificate or key file is unusable. The message states the cause and the expected content. */
public final class CertificateException extends UnusableFileException {
    private final boolean ofKeyFile;

    CertificateException(boolean ofKeyFile, String message) {
        super(message);
        this.ofKeyFile = ofKeyFile;
    }

    /** Returns true if the error is in the private key file, and false if it is in the certificate file. */
    public boolean isOfKeyFile() {
        return ofKeyFile;
    }
}
