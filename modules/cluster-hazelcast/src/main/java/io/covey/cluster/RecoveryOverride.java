package io.covey.cluster;

import com.hazelcast.cluster.Member;
import com.hazelcast.config.MemberAttributeConfig;
import java.util.Collection;

/**
 * What the operator lets a recovery go on without. The oldest member leads a recovery, but a rolling update gives it the operator's configuration last, and
 * waits before that until a younger member is ready. So the word of every member counts. Each tells its own as attributes, which are gone with the member.
 *
 * @param members how many members' disks are enough; 0 for all
 * @param salvage whether damaged copies may be used, and partitions without a copy may begin empty
 */
record RecoveryOverride(int members, boolean salvage) {
    private static final String MEMBERS = "covey.recovery-members";
    private static final String SALVAGE = "covey.recovery-salvage";

    void tell(MemberAttributeConfig attributes) {
        attributes.setAttribute(MEMBERS, Integer.toString(members)).setAttribute(SALVAGE, Boolean.toString(salvage));
    }

    /** What any of these members allows. */
    static RecoveryOverride of(Collection<Member> members) {
        int fewest = members.stream()
                .map(member -> member.getAttribute(MEMBERS))
                .mapToInt(said -> said == null ? 0 : Integer.parseInt(said))
                .filter(said -> said > 0)
                .min()
                .orElse(0);
        boolean salvage = members.stream().anyMatch(member -> Boolean.parseBoolean(member.getAttribute(SALVAGE)));
        return new RecoveryOverride(fewest, salvage);
    }
}
