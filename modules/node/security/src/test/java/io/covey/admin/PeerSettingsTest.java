package io.covey.admin;

import static org.assertj.core.api.Assertions.assertThat;

import io.vertx.core.json.JsonObject;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

class PeerSettingsTest {
    private final TestPartition partition = new TestPartition();
    private final Set<Long> members = new HashSet<>();
    private int clusterSize = 2;

    private final class TestNode implements PeerSettings.Node {
        private final AdminStore store = new AdminStore(partition, () -> partition.nowMillis, 1_000, kinds -> {});
        private final PeerSettings shared = new PeerSettings(store, this);
        private final String name;
        private final long incarnation;
        private JsonObject own;
        private List<JsonObject> peers = List.of();
        private boolean checked = true;

        TestNode(String name, long incarnation, JsonObject own) {
            this.name = name;
            this.incarnation = incarnation;
            this.own = own;
            members.add(incarnation);
        }

        @Override
        public PeerSettings.Membership membership() {
            return new PeerSettings.Membership(name, incarnation, members, members.size() >= clusterSize);
        }

        @Override
        public JsonObject settings() {
            return own;
        }

        @Override
        public boolean isChecked() {
            return checked;
        }

        @Override
        public void applyPeers(List<JsonObject> settings) {
            peers = settings;
        }

        List<JsonObject> sync() {
            store.sync();
            shared.reconcile();
            return peers;
        }
    }

    private static JsonObject sink() {
        return JsonObject.of("sink", 1);
    }

    private TestNode startBesideANodeWithASink() {
        new TestNode("a", 1, sink()).sync();
        TestNode without = new TestNode("b", 2, new JsonObject());
        assertThat(without.sync()).containsExactly(sink());
        return without;
    }

    @Test
    void aRestartedNodeKeepsItsRecordUntilItHasCheckedItsFile() {
        TestNode other = startBesideANodeWithASink();
        members.remove(1L);
        TestNode restarted = new TestNode("a", 3, new JsonObject());
        restarted.checked = false;
        restarted.sync();
        assertThat(other.sync()).containsExactly(sink());

        restarted.checked = true;
        restarted.sync();
        assertThat(other.sync()).isEmpty();
    }

    @Test
    void onlyAChangeIsWritten() {
        TestNode node = new TestNode("a", 1, new JsonObject());
        TestNode other = new TestNode("b", 2, new JsonObject());
        node.store.sync();
        assertThat(node.shared.reconcile()).isFalse();

        node.own = sink();
        assertThat(node.shared.reconcile()).isTrue();
        assertThat(node.shared.reconcile()).isFalse();
        assertThat(other.sync()).containsExactly(sink());

        node.own = new JsonObject();
        assertThat(node.sync()).isEmpty();
        assertThat(other.sync()).isEmpty();
    }

    @Test
    void theSettingsOfANodeThatIsDownApplyUntilItReturnsWithoutThem() {
        TestNode without = startBesideANodeWithASink();

        members.remove(1L);
        without.sync();
        partition.advance(10 * PeerSettings.REPLACED_MILLIS);
        assertThat(without.sync()).containsExactly(sink());

        assertThat(new TestNode("a", 3, new JsonObject()).sync()).isEmpty();
        assertThat(without.sync()).isEmpty();
    }

    @Test
    void theSettingsOfARemovedNodeAreDeletedAfterADelay() {
        TestNode without = startBesideANodeWithASink();

        members.remove(1L);
        clusterSize = 1;
        assertThat(without.sync()).containsExactly(sink());
        partition.advance(PeerSettings.REPLACED_MILLIS);

        assertThat(without.sync()).isEmpty();
        assertThat(without.store.records(RecordKind.IDENTITY)).isEmpty();
    }

    @Test
    void aMemberWithTheSameNameKeepsItsRecord() {
        new TestNode("a", 1, sink()).sync();

        assertThat(new TestNode("a", 2, new JsonObject()).sync()).containsExactly(sink());
    }
}
