package io.covey.it.soak;

import java.util.Locale;
import org.jspecify.annotations.NullMarked;

/** What clients and operators do in a soak run. After each action, the cluster must recover and accept publishes. */
@NullMarked
enum SoakAction {
    OFFLINE(SoakClientActions::goOffline),
    RETURN(SoakClientActions::returnTogether),
    STALL(SoakClientActions::stall),
    RESUBSCRIBE(SoakClientActions::subscribeAgain),
    MOVE(SoakClientActions::move),
    REDEPLOY(SoakGroupActions::redeploy),
    REVOKE(SoakGroupActions::revoke),
    REWIND(SoakRewinds::rewindThroughAKill),
    SINK_OUTAGE(SoakClientActions::stopSinkTargets),
    PGBOUNCER(SoakSinkActions::togglePooler),
    DATABASE_FAILOVER(site -> site.targets.failOver()),
    MALFORMED_READINGS(SoakSinkActions::sendMalformedReadings),
    EDIT_RULE(SoakSinkActions::editRuleDuringOutage),
    RESTART(SoakNodeActions::restart),
    KILL(site -> SoakNodeActions.kill(site, 1)),
    KILL_BACKUPS(site -> SoakNodeActions.kill(site, site.options.toleratedFailures())),
    KILL_MAJORITY(site -> SoakNodeActions.kill(site, SoakNodeActions.majority(site))),
    KILL_ALL(site -> SoakNodeActions.kill(site, site.cluster.runningNodes().size())),
    POWER_CUT(site -> SoakNodeActions.cutPower(site, 1)),
    POWER_CUT_ALL(
            site -> SoakNodeActions.cutPower(site, site.cluster.runningNodes().size())),
    KILL_TWICE(SoakNodeActions::killTwice),
    KILL_BRIDGE(SoakNodeActions::killBridge),
    FREEZE(SoakNodeActions::freeze),
    FREEZE_MAJORITY(SoakNodeActions::freezeMajority),
    FREEZE_IN_TURN(SoakNodeActions::freezeInTurn),
    DEGRADE(SoakNodeActions::degrade),
    LONG_FAILOVER(SoakNodeActions::killForAMinute),
    ADD(SoakNodeActions::add),
    DRAIN(SoakNodeActions::drain),
    REPLACE(SoakNodeActions::replace),
    STORM(SoakFleetActions::storm),
    REBALANCE(SoakFleetActions::rebalance),
    PREPARE(SoakPreparedSessions::commandNewDevices),
    RECALL(SoakRecalls::abortRollout),
    RECEIPTS(SoakReceipts::trackCommands),
    BAD_NEIGHBOURS(SoakNeighbours::misbehave),
    GREEDY_TENANT(SoakNeighbours::exceedQuotas),
    FILL_DISK(SoakAdminActions::fillDisk),
    SETTINGS(SoakAdminActions::changeSettings),
    ACL(SoakAdminActions::changeAcl),
    USER(SoakAdminActions::changeUser),
    RESTORE(SoakAdminActions::backUpAndRestore);

    private interface Body {
        void run(SoakSite site) throws Exception;
    }

    @SuppressWarnings("ImmutableEnumChecker") // The bodies capture nothing.
    private final Body body;

    SoakAction(Body body) {
        this.body = body;
    }

    void run(SoakSite site) throws Exception {
        body.run(site);
    }

    /** Returns whether the action needs ext4 volumes, because a tmpfs has no device. */
    boolean cutsPower() {
        return this == POWER_CUT || this == POWER_CUT_ALL;
    }

    /** Returns the name on the command line. */
    @Override
    public String toString() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }
}
