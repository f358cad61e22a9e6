package io.covey.grid;

import com.hazelcast.core.HazelcastInstance;
import com.hazelcast.nio.serialization.IdentifiedDataSerializable;
import com.hazelcast.spi.exception.RetryableException;
import com.hazelcast.spi.impl.operationservice.CallStatus;
import com.hazelcast.spi.impl.operationservice.Operation;

/** A request from one member to another. The response may be sent asynchronously, from any thread. */
public abstract class MemberOperation extends Operation implements IdentifiedDataSerializable {
    /** Creates an operation for deserialization, or one that does not run on a partition thread. */
    protected MemberOperation() {}

    /** Makes this operation run on the thread of a partition, whether or not the target member owns it. */
    protected final void onThreadOf(int partition) {
        setPartitionId(partition);
        setValidateTarget(false);
    }

    /** Executes the request on the target member. Must eventually call {@link #respond}. */
    protected abstract void begin();

    /** Sends the response. Call exactly once, from any thread. */
    public final void respond(Object value) {
        sendResponse(value);
    }

    /** Returns whether the caller is the local member, in which case the response is not serialized. */
    public final boolean isLocalCall() {
        return executedLocally();
    }

    /** Returns the member on which this operation runs. */
    public final HazelcastInstance localMember() {
        return getNodeEngine().getHazelcastInstance();
    }

    @Override
    public final CallStatus call() {
        begin();
        return CallStatus.VOID;
    }

    @Override
    public final boolean returnsResponse() {
        return false;
    }

    /** Logs retryable failures at the lowest level only, because the caller retries them. */
    @Override
    public final void logError(Throwable failure) {
        if (failure instanceof RetryableException) {
            getLogger().finest(failure);
        } else {
            super.logError(failure);
        }
    }
}
