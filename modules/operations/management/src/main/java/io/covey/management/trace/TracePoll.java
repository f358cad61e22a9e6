package io.covey.management.trace;

import com.fasterxml.jackson.annotation.JsonUnwrapped;
import io.covey.api.binding.OmitIfNull;
import io.covey.rpc.RpcMethod;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Requests the new steps of a trace from a node, which starts recording at the first poll.
 *
 * @param end whether to stop recording instead
 * @param published the keys of the messages that traced clients have published on other nodes
 * @param received the keys of those that they have received there
 */
record TracePoll(@JsonUnwrapped TraceFilter filter, String id, boolean end, List<Long> published, List<Long> received) {
    static final RpcMethod<TracePoll, Steps> METHOD = new RpcMethod<>("trace", TracePoll.class, Steps.class);

    /** @param full whether the node records too many traces to start this one */
    record Steps(boolean full, long lost, List<Long> published, List<Long> received, List<Step> steps) {
        static Steps none(boolean full) {
            return new Steps(full, 0, List.of(), List.of(), List.of());
        }
    }

    /** A {@link TraceStep} as nodes exchange it. */
    record Step(
            long at,
            String step,
            String clientId,
            @OmitIfNull @Nullable String topic,
            @OmitIfNull @Nullable Integer qos,
            @OmitIfNull @Nullable Long message,
            @OmitIfNull @Nullable String reason,
            @OmitIfNull @Nullable String sink,
            @OmitIfNull @Nullable String address,
            String text) {}
}
