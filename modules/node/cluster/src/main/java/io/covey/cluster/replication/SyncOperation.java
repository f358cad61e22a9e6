package io.covey.cluster.replication;

import io.covey.cluster.TypeIds;
import io.covey.grid.MemberOperation;

/**
 * Requests that a member sync everything that its replicas have written so far. No operation thread blocks: the sync
 * thread sends the response.
 */
public final class SyncOperation extends MemberOperation {
    /** Also used for deserialization. */
    public SyncOperation() {}

    @Override
    protected void begin() {
        PartitionHost.of(localMember()).storage().journal().whenSynced(this::synced);
    }

    private void synced(boolean synced) {
        if (synced) {
            respond(true);
        } else {
            respond(new IllegalStateException("disk sync failed"));
        }
    }

    @Override
    public int getFactoryId() {
        return TypeIds.FACTORY_ID;
    }

    @Override
    public int getClassId() {
        return TypeIds.SYNC_OPERATION;
    }
}
