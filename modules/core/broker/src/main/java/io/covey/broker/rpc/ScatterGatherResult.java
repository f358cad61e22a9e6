package io.covey.broker.rpc;

import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * The responses to one {@link ScatterGather} request.
 *
 * @param answers by node incarnation
 * @param silent the incarnations of the members that timed out
 */
public record ScatterGatherResult(Map<Long, byte[]> answers, List<Long> silent) {
    public ScatterGatherResult {
        answers = Collections.unmodifiableMap(new LinkedHashMap<>(answers));
        silent = List.copyOf(silent);
    }
}
