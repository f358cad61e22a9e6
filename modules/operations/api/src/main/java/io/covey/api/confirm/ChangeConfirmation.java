package io.covey.api.confirm;

import io.covey.api.binding.Default;
import io.covey.api.binding.Doc;
import org.jspecify.annotations.Nullable;

/** The parameters that bind a change of settings, roles or users to its preview. */
public record ChangeConfirmation(
        @Doc("`effect.confirm` of POST /api/v1/preview for this change, which is then made only if it affects no more;"
                + " required if the change deletes stored messages")
        @Nullable
        String confirm,

        @Doc("with confirm: the change may also affect the messages that have arrived or aged since the preview")
        @Default("false")
        boolean withNewMessages) {

    /** Makes a change unless it deletes stored messages. */
    public static final ChangeConfirmation NONE = new ChangeConfirmation(null, false);

    /** The meaning of status 409 for a route with these parameters. */
    public static final String REQUIRED = "The change would delete stored messages, and confirm is missing";

    /** The meaning of status 412 for a route with these parameters and a version. */
    public static final String OUTDATED = "If-Match does not have the current version, or the preview is outdated";
}
