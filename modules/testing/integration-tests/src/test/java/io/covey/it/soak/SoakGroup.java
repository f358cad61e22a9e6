package io.covey.it.soak;

import io.covey.it.Mqtt;
import io.covey.it.ledger.LedgerReceiver;
import io.covey.it.ledger.MessageLedger;
import io.covey.it.ledger.MessageStream;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/** A shared group whose messages the {@link MessageLedger} checks for the order that its strategy promises. */
@NullMarked
public final class SoakGroup {
    public static final String ROUND_ROBIN = "round-robin";
    public static final List<String> STRATEGIES = List.of(ROUND_ROBIN, "sticky", "hash-client-id", "hash-topic");

    /** Names a group after each strategy. */
    static final String NAMES = "mqtt.shared.groups=sticky=sticky,hash-client-id=hash-client-id,hash-topic=hash-topic";

    /** With these, the stall timeout never passes, so that it neither excuses reordering nor ends a stall. */
    public static final List<String> SETTINGS = List.of(NAMES, "mqtt.shared.stall-timeout=3600");

    /** Lets the small backlog of a failover or a stalled member spread a group. Release 0.1.0 does not have this key. */
    public static final String SPREAD_EARLY = "mqtt.shared.spread-after=20";

    /** A spreading group keeps the order of rejected messages for 30 s. The nodes may need 5 s to apply a new ACL. */
    static final long LONG_DENIAL_MILLIS = 25_000;

    public final String filter;
    public final List<SoakConsumer> members = new ArrayList<>();

    private final String name;
    private final String strategy;
    private final MessageLedger ledger;
    private volatile boolean firstRevoked;

    /** @param topics the first level of the group's topics */
    public SoakGroup(String strategy, String topics, MessageLedger ledger) {
        this.filter = "$share/" + strategy + "/" + topics + "/#";
        this.name = strategy + "-" + topics;
        this.strategy = strategy;
        this.ledger = ledger;
    }

    public SoakConsumer addMember(int receiveMaximum, boolean persistent, List<Integer> ports) {
        SoakConsumer.Profile profile = new SoakConsumer.Profile(filter, filter, Mqtt.V5, receiveMaximum, persistent);
        SoakConsumer member = new SoakConsumer(name + "-" + members.size(), profile, ports, ledger);
        members.add(member);
        return member;
    }

    /** Declares the group's streams to the ledger. Call it after adding the members. */
    public void expect(List<MessageStream> streams) {
        boolean ordered = !strategy.equals(ROUND_ROBIN) || members.size() == 1;
        LedgerReceiver.Guarantee guarantee =
                ordered ? LedgerReceiver.Guarantee.ORDERED : LedgerReceiver.Guarantee.UNORDERED;
        ledger.expectProgressOfEachStream(
                new LedgerReceiver(members.size() == 1 ? "one member" : strategy, filter, guarantee, this::isReady),
                streams);
    }

    /** Allows for the default stall timeout, after which later messages overtake the QoS 2 ones of an offline member. */
    void allowOvertakingAtQos2() {
        if (members.size() > 1) {
            ledger.allowReorderingAtQos2(filter);
        }
    }

    /** Allows for newer messages passing those that the only member has rejected for 30 s while the group spread. */
    void allowOvertakingAfterLongDenial() {
        if (members.size() == 1) {
            ledger.allowOvertaking(filter, LONG_DENIAL_MILLIS);
        }
    }

    /** Sets whether the ACL denies the first member the group's messages. */
    void setFirstRevoked(boolean revoked) {
        firstRevoked = revoked;
    }

    /** Returns whether every message can be delivered. A stalled or offline member may hold some. */
    public boolean isReady() {
        return members.stream().allMatch(SoakConsumer::isReady) && !(firstRevoked && members.size() == 1);
    }
}
