package io.covey.testkit.scenario;

import java.util.ArrayList;
import java.util.List;

/** A fault of one host and an operation on another. */
public record EventPair(Fault fault, Operation operation, boolean faultFirst) {
    public enum Fault {
        KILLED,
        FROZEN,
        ISOLATED,
        DISK_HANGS,
        DISK_FULL,
        BUS_INBOUND_BLOCKED,
        BUS_OUTBOUND_BLOCKED,
        PACKET_LOSS,
        STARVED
    }

    public enum Operation {
        START,
        RESTART,
        JOIN,
        READMISSION,
        UPGRADE,
        DRAIN,
        BACKUP
    }

    /** Returns every pair, in both orders. */
    public static List<EventPair> all() {
        List<EventPair> all = new ArrayList<>();
        for (Fault fault : Fault.values()) {
            for (Operation operation : Operation.values()) {
                all.add(new EventPair(fault, operation, true));
                all.add(new EventPair(fault, operation, false));
            }
        }
        return all;
    }
}
