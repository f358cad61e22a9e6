package io.covey.grid;

import com.hazelcast.spi.impl.AllowedDuringPassiveState;

/** A read-only request. A member responds even while it shuts down and migrates its partitions away. */
public abstract class MemberQuery extends MemberOperation implements AllowedDuringPassiveState {
    protected MemberQuery() {}
}
