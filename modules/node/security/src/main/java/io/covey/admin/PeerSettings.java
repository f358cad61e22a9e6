package io.covey.admin;

import io.vertx.core.json.JsonObject;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Shares the settings for which one node's outdated file would lose messages (ADR 0052). Each node stores its own in a
 * record, and receives those of all other nodes, also of nodes that are down. Confined to the administration's thread.
 */
public final class PeerSettings {
    /** How long the cluster must be complete without a record's node, so that a restarted one can replace its record. */
    static final long REPLACED_MILLIS = 60_000;

    private static final Logger LOG = LoggerFactory.getLogger(Administration.class);
    /** Followed by the incarnation, because nothing forces the names of nodes to differ. */
    private static final String PREFIX = "node-settings/";

    private static final String NODE = "node";
    private static final String SETTINGS = "settings";

    private final AdminStore store;
    private final Node node;
    /** Since when the complete cluster has lacked the node of a record, by the record's key. */
    private final Map<String, Long> replacedSince = new HashMap<>();

    private List<JsonObject> applied = List.of();
    private boolean wasStoreFull;

    /** The node whose settings are shared. */
    public interface Node {
        /** Returns the node's view of the cluster, or null while it has none. */
        @Nullable
        Membership membership();

        /** Returns the node's own settings, which are empty if it has none to share. */
        JsonObject settings();

        /** Returns false while the node checks its settings at startup. The record of its last incarnation then stays. */
        default boolean isChecked() {
            return true;
        }

        /** Applies the settings of the other nodes. */
        void applyPeers(List<JsonObject> settings);
    }

    /**
     * A node and the members that it sees, by their incarnations.
     *
     * @param isComplete whether no node of the cluster is down
     */
    public record Membership(String name, long incarnation, Set<Long> members, boolean isComplete) {}

    PeerSettings(AdminStore store, Node node) {
        this.store = store;
        this.node = node;
    }

    /** Stores this node's settings and applies the others. Call it after each sync. Returns whether it has written. */
    boolean reconcile() {
        Membership view = node.membership();
        if (view == null) {
            throw new StoreUnavailableException("this node is not a member of the cluster");
        }
        String ownKey = PREFIX + view.incarnation();
        Map<String, JsonObject> records = records();
        List<Change> changes = new ArrayList<>();
        JsonObject own = JsonObject.of(NODE, view.name(), SETTINGS, node.settings());
        JsonObject stored = records.remove(ownKey);
        if (own.getJsonObject(SETTINGS).isEmpty()) {
            if (stored != null) {
                changes.add(Change.delete(RecordKind.IDENTITY, ownKey));
            }
        } else if (stored == null || !own.encode().equals(stored.encode())) {
            changes.add(Change.put(RecordKind.IDENTITY, ownKey, own));
        }

        replacedSince.keySet().retainAll(records.keySet());
        List<JsonObject> peers = new ArrayList<>();
        records.forEach((key, record) -> {
            if (isObsolete(key, record, view)) {
                changes.add(Change.delete(RecordKind.IDENTITY, key));
            } else {
                peers.add(record.getJsonObject(SETTINGS));
            }
        });
        if (!peers.equals(applied)) {
            node.applyPeers(peers);
            applied = peers;
        }
        return !changes.isEmpty() && node.isChecked() && write(changes);
    }

    private Map<String, JsonObject> records() {
        Map<String, JsonObject> records = new TreeMap<>();
        store.records(RecordKind.IDENTITY)
                .subMap(PREFIX, PREFIX + Character.MAX_VALUE)
                .forEach((key, record) -> records.put(key, RecordCache.json(record)));
        return records;
    }

    /** Returns whether a record is that of this node's earlier incarnation, or of a node that has left for good. */
    private boolean isObsolete(String key, JsonObject record, Membership view) {
        boolean isMember = view.members().contains(Long.parseLong(key.substring(PREFIX.length())));
        if (!isMember && record.getString(NODE).equals(view.name())) {
            return true;
        }
        if (isMember || !view.isComplete()) {
            replacedSince.remove(key);
            return false;
        }
        return store.nowMillis() - replacedSince.computeIfAbsent(key, _ -> store.nowMillis()) >= REPLACED_MILLIS;
    }

    private boolean write(List<Change> changes) {
        try {
            store.write(changes);
            wasStoreFull = false;
        } catch (StoreFullException full) { // must not fail the sync, or the operator could not delete records
            if (!wasStoreFull) {
                LOG.warn("cannot share this node's sinks and groups, retrying; cause={}", full.getMessage());
            }
            wasStoreFull = true;
        }
        return !wasStoreFull;
    }
}
