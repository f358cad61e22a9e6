package io.covey.api;

import com.fasterxml.jackson.annotation.JsonTypeName;
import io.covey.api.ChangeStatus.NodeError;
import io.covey.api.binding.Doc;
import io.covey.api.binding.OmitIfNull;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The body of every response with an error status. */
@JsonTypeName("Error")
public record ErrorResponse(
        @Doc("the error message, in English") String error,

        @Doc("the client id, if a request for one session has failed") @OmitIfNull @Nullable
        String clientId,

        @Doc("the nodes that rejected the change, with their errors") @OmitIfNull @Nullable
        List<NodeError> failed) {
    public static ErrorResponse of(String error) {
        return new ErrorResponse(error, null, null);
    }
}
