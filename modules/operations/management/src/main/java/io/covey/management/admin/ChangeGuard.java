package io.covey.management.admin;

import io.covey.api.ConfigurationApi.ProposedChange;
import io.covey.api.confirm.ChangeConfirmation;
import io.covey.management.http.ApiException;
import io.vertx.core.Future;

/** Decides whether a change of settings, roles or users may be made. Called on the management event loop. */
@FunctionalInterface
public interface ChangeGuard {
    /** The result for a change without a confirmation. */
    String UNCONFIRMED = "";

    /** The guard of a node without previews, whose settings cannot change. */
    ChangeGuard NONE = (_, _, given) -> {
        if (given.confirm() != null) {
            throw new ApiException("this node has no previews, so it cannot verify confirm");
        }
        return Future.succeededFuture(UNCONFIRMED);
    };

    /**
     * Fails if a change would affect more than its confirmation covers, or would delete stored messages without one.
     *
     * @param restores see {@link io.covey.admin.Overrides.Edit#restores}
     * @return the fingerprint of the confirmed retention, for {@link RunningSettings#reload(String)}
     */
    Future<String> check(ProposedChange change, boolean restores, ChangeConfirmation given);
}
