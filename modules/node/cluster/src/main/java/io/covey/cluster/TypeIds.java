package io.covey.cluster;

/** The type ids of the classes that members send each other. An id keeps its meaning across releases. */
public final class TypeIds {
    public static final int FACTORY_ID = 9_071;
    public static final int FORMATION_PROCESSOR = 4;
    public static final int MERGE_POLICY = 5;
    public static final int FORMATION_BACKUP = 6;
    public static final int RESTORE_PROCESSOR = 7;
    public static final int SYNC_OPERATION = 8;
    public static final int KEPT_PROCESSOR = 9;
    public static final int MEMBER_BATCHES = 10;
    public static final int MEMBER_BACKUPS = 11;
    public static final int FOLLOW_PROCESSOR = 12;
    public static final int LOOK_PROCESSOR = 13;
    public static final int MEMBER_BATCHES_WITH_LARGE_ANSWER = 14;
    public static final int PAYLOAD_QUERY = 15;
    public static final int CHUNK_QUERY = 16;
    public static final int CHUNKS_PROCESSOR = 17;
    public static final int FRAME = 18;
    public static final int SNAPSHOT_QUERY = 19;
    public static final int REPLICA_QUERY = 20;
    public static final int ACTIVATE_PROCESSOR = 21;
    public static final int CATCH_UP_PROCESSOR = 22;

    private TypeIds() {}
}
