package io.covey.api;

import com.fasterxml.jackson.annotation.JsonTypeName;
import com.fasterxml.jackson.annotation.JsonUnwrapped;
import io.covey.api.ConnectionTestApi.TestRequest;
import io.covey.api.ConnectionTestApi.TestResult;
import io.covey.api.binding.Doc;
import io.covey.api.binding.Endpoint;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The routes for bridges. */
public final class BridgesApi {
    public static final Endpoint<Void, BridgeList> LIST = Endpoint.get("/api/v1/bridges")
            .id("getBridges")
            .summary("List the bridges and their status")
            .build(Void.class, BridgeList.class);

    public static final Endpoint<TestRequest, TestResult> TEST = Endpoint.post("/api/v1/bridges/{name}/test")
            .id("postBridgesByNameTest")
            .summary("Test the connection of a bridge without publishing or subscribing")
            .error(404, "There is no such bridge")
            .build(TestRequest.class, TestResult.class);

    private BridgesApi() {}

    /** The response of {@link #LIST}. */
    public record BridgeList(List<BridgeSummary> bridges, Missing missing) {}

    /** An element of {@link BridgeList#bridges}. */
    @JsonTypeName("Bridge")
    public record BridgeSummary(
            String name,
            @Doc("the address of the remote broker") String remote,
            @Doc("the node that runs the bridge") @Nullable String node,
            boolean connected,

            @Doc("a description of the bridge's state, in English")
            String state,

            @Doc("why a connected bridge is degraded; empty if it is healthy")
            String problem,

            @Doc("the number of messages queued for the remote broker")
            long queued,

            @Doc("messages in the queue of the client id $bridge/<name>/dead-letters")
            long deadLetters,

            @Doc("whether a message was dropped in the last 15 minutes")
            boolean droppedRecently,

            @JsonUnwrapped BridgeCounts counts) {}

    /** The message counters of a bridge. */
    public record BridgeCounts(
            long copiedOut,
            long copiedIn,

            @Doc("the number of messages that the bridge or its queue has dropped, without dead letters")
            long dropped) {
        public BridgeCounts plus(BridgeCounts other) {
            return new BridgeCounts(copiedOut + other.copiedOut, copiedIn + other.copiedIn, dropped + other.dropped);
        }
    }
}
