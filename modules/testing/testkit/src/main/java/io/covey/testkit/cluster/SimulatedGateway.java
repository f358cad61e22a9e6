package io.covey.testkit.cluster;

import io.covey.broker.spi.BucketGateway;
import io.covey.bucket.ApplyContext;
import io.covey.bucket.Bucket;
import io.covey.bucket.batch.AppliedBatch;
import io.covey.bucket.batch.Batch;
import io.covey.bucket.batch.BatchCodec;
import io.covey.bucket.batch.BatchOutcome;
import io.covey.bucket.batch.BatchRejection;
import io.covey.bucket.batch.BatchResult;
import io.covey.bucket.batch.ReplicationStep;
import io.covey.bucket.batch.SyncNeed;
import io.covey.bucket.model.BucketVersion;
import io.covey.control.NodeState;
import io.covey.protocol.ByteReader;
import io.covey.protocol.ByteWriter;
import io.covey.testkit.scenario.BugInjector;
import io.covey.testkit.time.EventQueue;
import io.covey.testkit.time.SimulatedNetwork;
import io.covey.testkit.time.SimulatedProcess;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/** A shard's gateway to the buckets in the simulated grid. Models Hazelcast operations with synchronous backups. */
final class SimulatedGateway implements BucketGateway {
    private static final long BACKUP_LIMIT_MICROS = 1_000_000;
    private static final long CALL_LIMIT_MICROS = 3_000_000;
    private static final long NO_OWNER_MICROS = 50_000;

    /** The attempt from which backups compare their version with the owner's, and resync if they are behind. */
    private static final int COMPARED_FROM_ATTEMPT = 3;

    private final EventQueue events;
    private final SimulatedNetwork network;
    private final SimulatedGrid grid;
    private final GridMember self;
    private final SimulatedProcess process;
    private final ToLongFunction<GridMember> clusterMillis;
    private final BugInjector bugInjector;
    private final InFlightBatches calls;
    private final SpillModel spill;

    /** The sequence number and attempt count of the newest batch for each partition. */
    private final long[] sequences;

    private final int[] attempts;

    /**
     * @param process the node incarnation that the shard belongs to
     * @param clusterMillis returns the cluster time at a member
     */
    SimulatedGateway(
            EventQueue events,
            SimulatedNetwork network,
            SimulatedGrid grid,
            GridMember self,
            SimulatedProcess process,
            ToLongFunction<GridMember> clusterMillis,
            BugInjector bugInjector,
            InFlightBatches calls,
            SpillModel spill) {
        this.events = events;
        this.network = network;
        this.grid = grid;
        this.self = self;
        this.process = process;
        this.clusterMillis = clusterMillis;
        this.bugInjector = bugInjector;
        this.calls = calls;
        this.spill = spill;
        this.sequences = new long[grid.partitions()];
        this.attempts = new int[grid.partitions()];
    }

    /**
     * One attempt to apply a batch. It ends when the owner and all backups have responded, on a rejection, or on a
     * timeout.
     */
    private final class Call {
        private final BatchCallback answer;
        private final int partition;
        private final Set<Long> confirmed = new HashSet<>();
        private boolean ended;
        private @Nullable BatchResult result;
        private @Nullable BucketVersion version;
        private List<Long> expected = List.of();
        private boolean mustSync;

        Call(int partition, BatchCallback answer) {
            this.partition = partition;
            this.answer = answer;
            calls.begin(this, process);
        }

        private void end(boolean confirmed) {
            ended = true;
            calls.end(this, confirmed);
        }

        void applied(BatchResult newResult, BucketVersion after, List<Long> backups, SyncNeed need) {
            mustSync = grid.power().mustSync(need);
            result = newResult;
            version = after;
            expected = backups;
            events.after(BACKUP_LIMIT_MICROS, process, this::backupSilent);
            completeIfConfirmed();
        }

        private void backupSilent() {
            if (bugInjector.silenceConfirms()) {
                expected = List.of();
                completeIfConfirmed();
            }
            fail("backup timed out");
        }

        void backupConfirmed(long backup) {
            confirmed.add(backup);
            completeIfConfirmed();
        }

        private void completeIfConfirmed() {
            BatchResult known = result;
            if (!ended && known != null && confirmed.containsAll(expected)) {
                end(true);
                BucketVersion after = Objects.requireNonNull(version);
                grid.lineage().confirmed(partition, after);
                if (mustSync) {
                    grid.power().sync(partition, after, process, answer.written(known));
                } else {
                    answer.confirmed(known);
                }
            }
        }

        void read(BatchResult read) {
            if (!ended) {
                end(true);
                answer.confirmed(read);
            }
        }

        void refuse(BatchRejection refusal) {
            if (!ended) {
                end(false);
                answer.refused(refusal);
            }
        }

        void fail(String cause) {
            if (!ended) {
                end(false);
                answer.unknown(cause);
            }
        }
    }

    @Override
    public int partitionCount() {
        return grid.partitions();
    }

    @Override
    public long tickDueMillis(int partition) {
        Bucket bucket = self.table().owner(partition) == self.id() ? self.replicas.get(partition) : null;
        return bucket == null ? 0 : bucket.tickDueMillis();
    }

    @Override
    public long lastWorkMillis() {
        return self.lastWorkMillis;
    }

    @Override
    public void submit(int partition, Batch batch, BatchCallback answer) {
        attempts[partition] = sequences[partition] == batch.sequence() ? attempts[partition] + 1 : 1;
        sequences[partition] = batch.sequence();
        boolean compares = attempts[partition] >= COMPARED_FROM_ATTEMPT;
        Call call = new Call(partition, answer);
        long owner = self.table().owner(partition);
        GridMember target = grid.member(owner);
        if (target == null) {
            events.after(NO_OWNER_MICROS, process, () -> call.fail("no owner"));
            return;
        }
        byte[] bytes = encode(batch);
        events.after(CALL_LIMIT_MICROS, process, () -> call.fail("request timed out"));
        network.stream(process.host(), target.process.host(), target.process, () -> {
            if (target.id() == owner && target.diskFault == null) {
                execute(target, partition, bytes, compares, call);
            }
        });
    }

    private static byte[] encode(Batch batch) {
        ByteWriter out = new ByteWriter(256);
        BatchCodec.write(batch, out);
        return out.toByteArray();
    }

    private void execute(GridMember owner, int partition, byte[] bytes, boolean compares, Call call) {
        Bucket bucket = owner.replicas.get(partition);
        if (bucket == null
                || !owner.isJoined()
                || owner.table().owner(partition) != owner.id()
                || owner.migrating.contains(partition)
                || owner.merging) {
            reply(owner, () -> call.fail("not the owner, or migrating"));
            return;
        }
        if (owner.backupPause != null && owner.backupPause.isPaused(partition, events.nowMillis())) {
            reply(owner, () -> call.refuse(BatchRejection.BACKUP_PAUSE));
            return;
        }
        Batch batch = bugInjector.batch(BatchCodec.readBatch(new ByteReader(bytes)));
        BucketVersion before = bucket.version();
        BatchOutcome outcome = bucket.apply(
                batch,
                applyContext(owner, partition, bucket)
                        .with(spill.decide(owner, bucket))
                        .withDelivery(spill.deliveryBudget(bucket))
                        .withFormat(owner.format()));
        if (outcome instanceof BatchOutcome.Rejected refused) {
            reply(owner, () -> call.refuse(refused.rejection()));
        } else if (outcome instanceof BatchOutcome.Read read) {
            BatchResult result = copy(read.result());
            reply(owner, () -> call.read(result));
        } else if (outcome instanceof BatchOutcome.Applied applied) {
            ReplicationStep step = applied.step();
            owner.copies.applied(partition, batch, step);
            if (!bucket.version().equals(before)) {
                owner.lastWorkMillis = Math.max(owner.lastWorkMillis, bucket.lastWorkMillis());
                grid.lineage().applied(partition, batch, step);
                grid.releases().applied(step.format());
                grid.power().applied(partition, bucket);
                grid.countLogged(applied.result());
                spill.applied(owner, partition, bucket);
                if (step.ownerBefore() != 0 && step.owner() != step.ownerBefore()) {
                    grid.ownerChanges(owner);
                }
            }
            List<Long> holders = owner.table().of(partition);
            List<Long> backups = bugInjector.awaited(holders.subList(1, holders.size()));
            byte @Nullable [] snapshot = compares ? grid.snapshot(bucket) : null;
            for (long backup : holders.subList(1, holders.size())) {
                sendToBackup(owner, backup, partition, batch, step, snapshot, call);
            }
            BatchResult result = copy(bugInjector.result(applied.result()));
            bugInjector.applied(batch, result);
            reply(owner, () -> call.applied(result, step.after(), backups, applied.syncNeed()));
        }
    }

    private static BatchResult copy(BatchResult result) {
        ByteWriter out = new ByteWriter(256);
        BatchCodec.write(result, out);
        return BatchCodec.readResult(new ByteReader(out.toByteArray()));
    }

    private ApplyContext applyContext(GridMember owner, int partition, Bucket bucket) {
        List<Long> holders = owner.table().of(partition);
        varyDormancy(owner, bucket);
        boolean present = holders.size() > grid.backupsRequired() && owner.view.containsAll(holders);
        long now = events.nowMillis();
        NodeState state = owner.node().state();
        long term =
                bugInjector.bucketTerm(state, bugInjector.monotonicMillis(owner.process, now), owner.departureView());
        return new ApplyContext(
                bugInjector.owner(owner.incarnation().id(), bucket.owner()),
                term,
                bugInjector.replicasPresent(present),
                owner::isCurrent,
                clusterMillis.applyAsLong(owner));
    }

    /** Has each replica keep other sessions decoded at each batch. It draws nothing, so that seeds keep their faults. */
    private void varyDormancy(GridMember holder, Bucket replica) {
        replica.keepDecoded(Math.max(0, new SplittableRandom(holder.id() ^ events.nowMicros()).nextInt(-4, 12)));
    }

    private void reply(GridMember from, Runnable action) {
        network.stream(from.process.host(), process.host(), process, action);
    }

    private void sendToBackup(
            GridMember owner,
            long backup,
            int partition,
            Batch batch,
            ReplicationStep step,
            byte @Nullable [] snapshot,
            Call call) {
        GridMember target = Objects.requireNonNull(grid.member(backup));
        Runnable replicate = () -> {
            if (target.diskFault != null) {
                return;
            }
            if (target.isBackupOf(owner, partition) && replicate(target, partition, batch, step, snapshot)) {
                network.stream(target.process.host(), process.host(), process, () -> call.backupConfirmed(backup));
            } else if (spill instanceof SimulatedSpill && target.isBackupOf(owner, partition)) {
                // A real backup always reports the gap. Scenarios without spilling test the harder case that the
                // report is lost, which is too slow for the many small loads of a spilled queue.
                network.stream(target.process.host(), process.host(), process, () -> call.fail("unconfirmed"));
            }
        };
        network.stream(owner.process.host(), target.process.host(), target.process, () -> {
            long wait = target.slowUntilMicros - events.nowMicros();
            if (wait > 0) {
                events.after(wait, target.process, replicate);
            } else {
                replicate.run();
            }
        });
    }

    private boolean replicate(
            GridMember target, int partition, Batch batch, ReplicationStep step, byte @Nullable [] snapshot) {
        Bucket replica = target.replicas.get(partition);
        if (replica != null) {
            varyDormancy(target, replica);
        }
        if (replica != null && target.copies.replicate(partition, replica, batch, step)) {
            spill.applied(target, partition, replica);
            for (AppliedBatch next = replica.pollBuffered(); next != null; next = replica.pollBuffered()) {
                if (target.copies.replicate(partition, replica, next.batch(), next.step())) {
                    spill.applied(target, partition, replica);
                }
            }
            return true;
        }
        if (replica != null) {
            replica.buffer(batch, step);
        }
        Bucket owners = snapshot == null ? null : grid.restore(snapshot);
        if (owners == null || (replica != null && replica.version().compareTo(owners.version()) >= 0)) {
            return false;
        }
        target.replicas.put(
                partition, owners); // the replica was behind; the snapshot includes this batch and all missed ones
        return true;
    }
}
