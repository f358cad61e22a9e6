package io.covey.broker;

import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * What the nodes of the cluster have answered to one question.
 *
 * @param answers by the incarnation of the node
 * @param silent the incarnations of members that have not answered in time
 */
public record ScatterGatherResult(Map<Long, byte[]> answers, List<Long> silent) {
    public ScatterGatherResult {
        answers = Collections.unmodifiableMap(new LinkedHashMap<>(answers));
        silent = List.copyOf(silent);
    }
}
