package io.covey.management.diagnosis;

import static org.assertj.core.api.Assertions.assertThat;

import io.covey.broker.operator.GroupReport;
import io.covey.bucket.command.GroupQueuesQuery.Condition;
import io.covey.bucket.command.GroupQueuesQuery.Home;
import io.covey.bucket.command.GroupQueuesQuery.Member;
import io.covey.bucket.command.GroupQueuesQuery.Spreading;
import io.covey.bucket.model.GroupSize;
import io.covey.bucket.model.SharedStrategy;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@NullMarked
class GroupFindingsTest {
    @ParameterizedTest
    @CsvSource({
        "ROUND_ROBIN, '', CONNECTED, ''",
        "ROUND_ROBIN, '', BUSY, GROUP_BUSY",
        "ROUND_ROBIN, '', OVERDUE, GROUP_OVERDUE",
        "ROUND_ROBIN, '', SIZE_LIMIT, GROUP_TOO_LARGE",
        "HASH_CLIENT_ID, '', DENIED_TOPICS, GROUP_DENIED",
        "HASH_CLIENT_ID, '', CONNECTED, GROUP_NO_KEYS",
        "HASH_TOPIC, b, CONNECTED, GROUP_OTHER_OWNER",
        "STICKY, b, CONNECTED, GROUP_STANDBY",
        "STICKY, a, CONNECTED, ''"
    })
    void explainsWhyAMemberGetsNothing(SharedStrategy strategy, String owner, Condition condition, String expected) {
        Home home = new Home(strategy, Spreading.DISABLED, strategy, owner);
        Member member = new Member("a", condition.bitIf(true), 0, 0, 0, 0);
        GroupReport group = new GroupReport(
                home, GroupSize.EMPTY, 0, Map.of("a", member, "b", new Member("b", 0, 0, 0, 5, 0)), List.of());

        assertThat(GroupFindings.of(group, home, member, false)).hasToString("[" + expected + "]");
    }
}
