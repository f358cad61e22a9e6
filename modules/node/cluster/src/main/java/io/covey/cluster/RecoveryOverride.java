package io.covey.cluster;

import com.hazelcast.cluster.Member;
import com.hazelcast.config.MemberAttributeConfig;
import java.util.Collection;

/**
 * The operator's permission to recover with incomplete data. The oldest member leads a recovery, but a rolling update
 * reconfigures it last, and only after a younger member is ready. The setting of any member therefore applies. Members
 * publish it as attributes, which disappear with the member.
 *
 * @param members how many members' disks suffice; 0 for all
 * @param salvage whether damaged replicas may be used, and partitions without a replica may start empty
 */
public record RecoveryOverride(int members, boolean salvage) {
    private static final String MEMBERS = "covey.recovery-members";
    private static final String SALVAGE = "covey.recovery-salvage";

    public void publish(MemberAttributeConfig attributes) {
        attributes.setAttribute(MEMBERS, Integer.toString(members)).setAttribute(SALVAGE, Boolean.toString(salvage));
    }

    /** Returns the most permissive combination of these members' overrides. */
    public static RecoveryOverride of(Collection<Member> members) {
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
