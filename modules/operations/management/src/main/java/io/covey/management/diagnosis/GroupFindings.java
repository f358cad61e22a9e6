package io.covey.management.diagnosis;

import io.covey.broker.operator.GroupReport;
import io.covey.bucket.command.GroupQueuesQuery.Condition;
import io.covey.bucket.command.GroupQueuesQuery.Home;
import io.covey.bucket.command.GroupQueuesQuery.Member;
import io.covey.bucket.model.SharedStrategy;
import java.util.ArrayList;
import java.util.List;

/** Finds out why a connected member receives none or only some of its group's messages. */
final class GroupFindings {
    private GroupFindings() {}

    /** @param hasTopic whether the diagnosis is of one topic, for which it checks the ACL itself */
    static List<Finding> of(GroupReport group, Home home, Member member, boolean hasTopic) {
        List<Finding> found = new ArrayList<>();
        if (member.has(Condition.OVERDUE)) {
            found.add(Finding.GROUP_OVERDUE);
        } else if (member.has(Condition.BUSY)) {
            found.add(Finding.GROUP_BUSY);
        }
        if (member.has(Condition.SKIPPED) && !member.has(Condition.OVERDUE)) {
            found.add(Finding.GROUP_SKIPPED);
        }
        if (member.has(Condition.DENIED_TOPICS) && !hasTopic) {
            found.add(Finding.GROUP_DENIED);
        }
        if (member.has(Condition.SIZE_LIMIT)) {
            found.add(Finding.GROUP_TOO_LARGE);
        }
        boolean sticky = home.strategy() == SharedStrategy.STICKY;
        if (!home.keyOwner().isEmpty()) {
            if (!home.keyOwner().equals(member.clientId())) {
                found.add(sticky ? Finding.GROUP_STANDBY : Finding.GROUP_OTHER_OWNER);
            }
        } else if (home.strategy().isOrdered()
                && !sticky
                && found.isEmpty()
                && !hasTraffic(member)
                && group.members().values().stream().anyMatch(GroupFindings::hasTraffic)) {
            found.add(Finding.GROUP_NO_KEYS);
        }
        return found;
    }

    private static boolean hasTraffic(Member member) {
        return member.completed() + member.held() + member.waiting() > 0 || member.has(Condition.DENIED_TOPICS);
    }
}
