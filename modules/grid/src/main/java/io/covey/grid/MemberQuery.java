package io.covey.grid;

import com.hazelcast.spi.impl.AllowedDuringPassiveState;

/** A request that changes nothing. A member answers it even while it shuts down and migrates its partitions away. */
public abstract class MemberQuery extends MemberOperation implements AllowedDuringPassiveState {
    protected MemberQuery() {}
}
