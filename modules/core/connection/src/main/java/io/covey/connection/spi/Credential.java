package io.covey.connection.spi;

import org.jspecify.annotations.Nullable;

/** What a client authenticated with. An operator may revoke it while the client is connected. */
@FunctionalInterface
public interface Credential {
    /** A credential that is only checked when the client authenticates. */
    Credential IRREVOCABLE = () -> null;

    /**
     * Returns why the credential is no longer valid, for the log, or null while it is valid. Runs on an event loop and
     * must not block.
     */
    @Nullable
    String revocation();

    /** Describes the client, so that any node can authorize its will later. Empty if no ACL applies to it. */
    default String subject() {
        return "";
    }
}
