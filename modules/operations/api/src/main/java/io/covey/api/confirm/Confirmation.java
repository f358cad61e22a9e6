package io.covey.api.confirm;

import io.covey.api.binding.Default;
import io.covey.api.binding.Doc;
import org.jspecify.annotations.Nullable;

/** The parameters that preview a destructive request, or bind it to its preview. */
public record Confirmation(
        @Doc("if true, change nothing, and return in `effect` what the request would remove") @Default("false")
        boolean dryRun,

        @Doc(
                "`effect.confirm` of a dry run of this request, or `effect.next` of its previous slice; the request then removes only what the dry run has covered")
        @Nullable
        String confirm) {

    /** Previews a request. */
    public static final Confirmation DRY_RUN = new Confirmation(true, null);

    /** Runs a request on whatever it selects now. */
    public static final Confirmation NONE = new Confirmation(false, null);

    /** The meaning of status 412 for a route with these parameters. */
    public static final String OUTDATED = "The dry run is outdated, and nothing was changed";

    /** The description of the parameter {@code withNewMessages}. */
    public static final String WITH_NEW_MESSAGES =
            "also remove the messages that have reached the previewed sessions and groups since the dry run";

    /** Confirms a dry run, or continues after a slice. */
    public static Confirmation of(String token) {
        return new Confirmation(false, token);
    }
}
