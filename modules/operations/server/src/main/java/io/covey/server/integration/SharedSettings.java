package io.covey.server.integration;

import io.covey.admin.PeerSettings;
import io.covey.broker.Node;
import io.covey.server.backend.RunningNode;
import io.covey.sink.SinkRule;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/** Exchanges the rules of sinks and the retention of groups with the other nodes (ADR 0052). Thread-safe. */
public record SharedSettings(
        String nodeName, RunningNode running, NodeSinks sinks, NodeGroups groups, BooleanSupplier checked)
        implements PeerSettings.Node {
    private static final String SINKS = "sinks";
    private static final String GROUPS = "groups";

    @Override
    public PeerSettings.@Nullable Membership membership() {
        Node current = running.node();
        if (current == null) {
            return null;
        }
        List<Long> members = current.state().members().nodes();
        int expected = current.state().membersExpected();
        return new PeerSettings.Membership(
                nodeName, current.state().node(), Set.copyOf(members), expected > 0 && members.size() >= expected);
    }

    @Override
    public boolean isChecked() {
        return checked.getAsBoolean();
    }

    @Override
    public JsonObject settings() {
        JsonObject rules = new JsonObject();
        sinks.fileRules().forEach(rule -> rules.put(rule.name(), toJson(rule)));
        JsonObject retention = new JsonObject();
        groups.fileRetention().forEach((filter, each) -> retention.put(filter, each.toJson()));
        return rules.isEmpty() && retention.isEmpty()
                ? new JsonObject()
                : JsonObject.of(SINKS, rules, GROUPS, retention);
    }

    @Override
    public void applyPeers(List<JsonObject> settings) {
        Map<String, SinkRule> rules = new TreeMap<>();
        Map<String, GroupRetention> longest = new HashMap<>();
        for (JsonObject peer : settings) {
            JsonObject ofSinks = peer.getJsonObject(SINKS);
            ofSinks.fieldNames().forEach(name -> rules.putIfAbsent(name, toRule(name, ofSinks.getJsonObject(name))));
            JsonObject ofGroups = peer.getJsonObject(GROUPS);
            ofGroups.fieldNames()
                    .forEach(filter -> longest.merge(
                            filter, GroupRetention.of(ofGroups.getJsonObject(filter)), GroupRetention::orLonger));
        }
        sinks.usePeerRules(List.copyOf(rules.values()));
        groups.usePeerRetention(longest);
    }

    private static JsonObject toJson(SinkRule rule) {
        return new JsonObject()
                .put("sql", rule.sql())
                .put("topics", new JsonArray(rule.topics()))
                .put("filters", new JsonArray(rule.filters()))
                .put("queues", rule.queues())
                .put("queueBytes", rule.bytesMax())
                .put("deadLetterBytes", rule.deadLetterBytesMax())
                .put("overflow", rule.overflow());
    }

    private static SinkRule toRule(String name, JsonObject json) {
        return new SinkRule(
                name,
                json.getString("sql"),
                texts(json.getJsonArray("topics")),
                texts(json.getJsonArray("filters")),
                json.getInteger("queues"),
                json.getLong("queueBytes"),
                json.getLong("deadLetterBytes"),
                json.getString("overflow"));
    }

    private static List<String> texts(JsonArray array) {
        return array.stream().map(String.class::cast).toList();
    }
}
