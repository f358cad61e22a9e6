package io.covey.api;

import com.fasterxml.jackson.annotation.JsonUnwrapped;
import io.covey.api.ChangeStatus.NodeError;
import io.covey.api.binding.Default;
import io.covey.api.binding.Doc;
import io.covey.api.binding.Endpoint;
import io.covey.api.binding.OneOf;
import io.covey.api.binding.PayloadData;
import io.covey.api.binding.Range;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The route that shows the message validations. */
public final class ValidationsApi {
    public static final Endpoint<ValidationQuery, ValidationList> LIST = Endpoint.get("/api/v1/validations")
            .id("getValidations")
            .summary("List the validations with their counts and recent failures")
            .build(ValidationQuery.class, ValidationList.class);

    private ValidationsApi() {}

    /** The request of {@link #LIST}. */
    public record ValidationQuery(
            @Doc("only the failures of this publisher") @Nullable
            String clientId,

            @Doc("only the failures on topics that match this Topic Filter") @Nullable
            String topic,

            @Doc("the maximum number of failures per validation") @Range(min = 0, max = 1_000) @Default("20")
            int limit) {}

    /** The response of {@link #LIST}. */
    public record ValidationList(List<ValidationView> validations, Missing missing) {}

    /** An element of {@link ValidationList#validations}. */
    @Doc("A validation. Its counts are the sums over the nodes that responded, each since its start.")
    public record ValidationView(
            String name,
            @Doc("the Topic Filters") List<String> topics,
            @OneOf({"enforce", "report"}) String mode,
            long checked,
            long failed,
            Map<String, Long> failedByReason,
            @Doc("what the schema has that is ignored") List<String> warnings,

            @Doc("the nodes that keep the previous schema, because its changed file is invalid")
            List<NodeError> reloadErrors,

            @Doc("the latest invalid message of each publisher and topic, newest first")
            List<InvalidMessage> failures) {}

    /** An element of {@link ValidationView#failures}. */
    public record InvalidMessage(
            @Doc("the time of the message (RFC 3339)") Instant at,
            String node,
            @JsonUnwrapped InvalidSample sample) {}

    /** An invalid message, as a node has recorded it. */
    public record InvalidSample(
            String clientId,
            String topic,

            @Doc("the invalid messages of this publisher on this topic")
            long count,

            @Doc("false if the validation has only reported the message")
            boolean rejected,

            @Doc("the label of covey_validation_failures_total")
            String reason,

            @PayloadData(PayloadData.HIDDEN) String detail,
            @Doc("the first 1,024 bytes") @PayloadData String payload,
            @OneOf({"text", "base64"}) String encoding,
            @Doc("the size of the whole payload") long bytes) {}
}
