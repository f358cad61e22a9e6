package io.covey.cluster.link;

import com.hazelcast.nio.ObjectDataInput;
import com.hazelcast.nio.ObjectDataOutput;
import io.covey.cluster.TypeIds;
import io.covey.grid.MemberQuery;
import java.io.IOException;
import java.util.Objects;

/** Carries one frame of the node link through a {@link FrameTunnel}. Responds whether the link has accepted it. */
public final class FrameOperation extends MemberQuery {
    private final boolean urgent;
    private byte[] frame;

    /** For deserialization. */
    public FrameOperation() {
        this(new byte[0], false);
    }

    FrameOperation(byte[] frame, boolean urgent) {
        this.frame = frame;
        this.urgent = urgent;
    }

    @Override
    public boolean isUrgent() {
        return urgent;
    }

    @Override
    protected void begin() {
        respond(FrameTunnel.deliver(localMember(), frame));
    }

    @Override
    public int getFactoryId() {
        return TypeIds.FACTORY_ID;
    }

    @Override
    public int getClassId() {
        return TypeIds.FRAME;
    }

    @Override
    protected void writeInternal(ObjectDataOutput out) throws IOException {
        out.writeByteArray(frame);
    }

    @Override
    protected void readInternal(ObjectDataInput in) throws IOException {
        frame = Objects.requireNonNull(in.readByteArray());
    }
}
