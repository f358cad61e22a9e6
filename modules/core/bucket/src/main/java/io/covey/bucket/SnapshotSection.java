package io.covey.bucket;

import io.covey.bucket.model.UnknownFormatException;
import io.covey.bucket.replay.ReplayedFormat;
import io.covey.protocol.ByteReader;
import io.covey.protocol.ByteWriter;

/**
 * The optional sections of a snapshot, each of which follows its tag. The tag 0 and the version of the routes end them.
 * A tag is the ordinal plus one, so only append constants.
 */
enum SnapshotSection {
    /** The outcomes that are not events yet. */
    DEFERRED_OUTCOMES {
        @Override
        boolean isPresent(BucketState state) {
            return state.eventLog().hasDroppedBroadcasts()
                    || !state.spillIndex().deleted().isEmpty();
        }

        @Override
        void write(BucketState state, ByteWriter out) {
            state.eventLog().writeDroppedBroadcasts(out);
            state.spillIndex().deleted().write(out);
        }

        @Override
        void read(BucketState state, ByteReader in) {
            state.eventLog().readDroppedBroadcasts(in);
            state.spillIndex().deleted().read(in);
        }
    },

    /** The message ids and response locks of REST publishes. */
    REST_CLAIMS {
        @Override
        boolean isPresent(BucketState state) {
            return !state.messageIds().isEmpty() || !state.responseLocks().isEmpty();
        }

        @Override
        void write(BucketState state, ByteWriter out) {
            state.messageIds().write(out);
            state.responseLocks().write(out);
        }

        @Override
        void read(BucketState state, ByteReader in) {
            state.messageIds().read(in);
            state.responseLocks().read(in);
        }
    },

    /** The digest of the routes, so that a new owner need not visit every subscription for it. */
    ROUTE_DIGEST {
        @Override
        boolean isPresent(BucketState state) {
            return true;
        }

        @Override
        void write(BucketState state, ByteWriter out) {
            out.i64(state.index().routes().digest());
        }

        @Override
        void read(BucketState state, ByteReader in) {
            state.index().routes().restoreDigest(in.i64());
        }
    },

    /** The subscriptions whose retained messages are not all queued yet. */
    RETAINED_CURSORS {
        @Override
        boolean isPresent(BucketState state) {
            return !state.sessions().cursors().isEmpty();
        }

        @Override
        void write(BucketState state, ByteWriter out) {
            state.sessions().cursors().write(out);
        }

        @Override
        void read(BucketState state, ByteReader in) {
            state.sessions().cursors().read(in);
        }
    },

    /** The progress of the unfinished recalls. */
    RECALLS {
        @Override
        boolean isPresent(BucketState state) {
            return !state.recalls().isEmpty();
        }

        @Override
        void write(BucketState state, ByteWriter out) {
            state.recalls().write(out);
        }

        @Override
        void read(BucketState state, ByteReader in) {
            state.recalls().read(in);
        }
    },

    /** What the records of clients' last connections share, and the records of clients without a session. */
    LAST_CONNECTIONS {
        @Override
        boolean isPresent(BucketState state) {
            return !state.sessions().lastConnections().isEmpty();
        }

        @Override
        void write(BucketState state, ByteWriter out) {
            state.sessions().lastConnections().write(out);
        }

        @Override
        void read(BucketState state, ByteReader in) {
            state.sessions().lastConnections().read(in);
        }
    },
    /** How far the imports from other brokers have come. */
    IMPORTS {
        @Override
        boolean isPresent(BucketState state) {
            return !state.imports().isEmpty();
        }

        @Override
        void write(BucketState state, ByteWriter out) {
            state.imports().write(out);
        }

        @Override
        void read(BucketState state, ByteReader in) {
            state.imports().read(in);
        }
    },

    /** The owners of client ids without a session. */
    RESERVED_IDS {
        @Override
        boolean isPresent(BucketState state) {
            return !state.sessions().reservedIds().isEmpty();
        }

        @Override
        void write(BucketState state, ByteWriter out) {
            state.sessions().reservedIds().write(out);
        }

        @Override
        void read(BucketState state, ByteReader in) {
            state.sessions().reservedIds().read(in);
        }
    },

    /** The owners of ended groups that may have dead letters. */
    ENDED_GROUPS {
        @Override
        boolean isPresent(BucketState state) {
            return !state.groups().current().ended().isEmpty();
        }

        @Override
        void write(BucketState state, ByteWriter out) {
            state.groups().current().ended().write(out);
        }

        @Override
        void read(BucketState state, ByteReader in) {
            state.groups().current().ended().read(in);
        }
    };

    private static final int END = 0;

    abstract boolean isPresent(BucketState state);

    abstract void write(BucketState state, ByteWriter out);

    abstract void read(BucketState state, ByteReader in);

    private long tag() {
        return ordinal() + 1L;
    }

    /** Returns the tag to read. An earlier format has no end tag, so its tags exceed every version of the routes. */
    private long tagIn(int format) {
        return format >= ReplayedFormat.TAGGED_SECTIONS ? tag() : Long.MAX_VALUE - ordinal();
    }

    /** Writes the sections that are present, and the version of the routes. */
    static void writeAll(BucketState state, ByteWriter out) {
        for (SnapshotSection section : values()) {
            if (section.isPresent(state)) {
                section.write(state, out.varLong(section.tag()));
            }
        }
        out.varLong(END);
        out.varLong(state.index().routes().version());
    }

    /** Reads what {@link #writeAll} has written. */
    static void readAll(BucketState state, ByteReader in, int format) {
        long next = in.varLong();
        for (SnapshotSection section : values()) {
            if (next == section.tagIn(format)) {
                section.read(state, in);
                next = in.varLong();
            }
        }
        if (format >= ReplayedFormat.TAGGED_SECTIONS) {
            if (next != END) {
                throw new UnknownFormatException("a section of a snapshot", (int) next, values().length);
            }
            next = in.varLong();
        }
        state.index().routes().restoreVersion(next);
    }
}
