package io.covey.server.reload;

import java.util.function.IntSupplier;

/**
 * Disconnects revoked clients after a password file, CA file or revocation list has changed. Waits until the files are
 * stable, because a half-written password file would disconnect valid users. Called on one thread.
 */
public final class RevocationWatch {
    public static final long POLL_MILLIS = 1_000;

    /** Files that keep changing, for example during a bulk import, delay a revocation by at most this many polls. */
    static final int POSTPONED_POLLS_MAX = 10;

    private final IntSupplier revision;
    private final Runnable disconnectRevoked;
    private int seen;
    private int applied;
    private int postponed;

    public RevocationWatch(IntSupplier revision, Runnable disconnectRevoked) {
        this.revision = revision;
        this.disconnectRevoked = disconnectRevoked;
        seen = revision.getAsInt();
        applied = seen;
    }

    public void poll() {
        int current = revision.getAsInt();
        boolean stable = current == seen;
        seen = current;
        if (current != applied && (stable || ++postponed >= POSTPONED_POLLS_MAX)) {
            applied = current;
            postponed = 0;
            disconnectRevoked.run();
        }
    }
}
