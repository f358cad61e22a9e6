package io.covey.testkit.cluster;

import io.covey.bucket.BackupPause;
import io.covey.testkit.time.EventQueue;
import io.covey.testkit.time.SimulatedNetwork;
import java.util.List;
import java.util.function.Consumer;

/**
 * The part of an online backup that clients can notice: it pauses every member with the real {@link BackupPause}, and
 * resumes those that it can still reach. {@code BackupSimulationTest} checks the content of a backup.
 */
final class SimulatedBackup {
    private final EventQueue events;
    private final SimulatedNetwork network;
    private final SimulatedGrid grid;
    private final GridMember coordinator;
    private final List<GridMember> members;

    SimulatedBackup(EventQueue events, SimulatedNetwork network, SimulatedGrid grid, GridMember coordinator) {
        this.events = events;
        this.network = network;
        this.grid = grid;
        this.coordinator = coordinator;
        this.members = coordinator.view.stream().map(grid::known).toList();
    }

    void pause() {
        broadcast(member -> member.backupPause = new BackupPause(grid.partitions(), events.nowMillis()));
    }

    void resume() {
        broadcast(member -> member.backupPause = null);
    }

    private void broadcast(Consumer<GridMember> request) {
        for (GridMember member : members) {
            network.stream(
                    coordinator.process.host(), member.process.host(), member.process, () -> request.accept(member));
        }
    }
}
