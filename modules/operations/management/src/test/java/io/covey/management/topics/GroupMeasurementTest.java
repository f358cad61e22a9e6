package io.covey.management.topics;

import static org.assertj.core.api.Assertions.assertThat;

import io.covey.api.SubscriptionsApi.GroupDetails;
import io.covey.api.SubscriptionsApi.GroupKey;
import io.covey.broker.operator.GroupReport;
import io.covey.bucket.command.GroupQueuesQuery.Condition;
import io.covey.bucket.command.GroupQueuesQuery.Home;
import io.covey.bucket.command.GroupQueuesQuery.Member;
import io.covey.bucket.command.GroupQueuesQuery.Spreading;
import io.covey.bucket.model.GroupSize;
import io.covey.bucket.model.SharedStrategy;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@NullMarked
class GroupMeasurementTest {
    /** Returns a report in which all members but "z" hold 100 messages and complete 1,000 a second. */
    private static GroupReport report(SharedStrategy strategy, int others, int held, long rate, int second) {
        int connected = Condition.CONNECTED.bitIf(true);
        Map<String, Member> members = new HashMap<>();
        for (int i = 0; i < others; i++) {
            members.put("m" + i, new Member("m" + i, connected, 100, 0, 1_000L * second, 0));
        }
        members.put("z", new Member("z", connected, held, 0, rate * second, 0));
        return new GroupReport(
                new Home(strategy, Spreading.SPREAD, SharedStrategy.ROUND_ROBIN, ""),
                GroupSize.EMPTY,
                0,
                members,
                List.of());
    }

    @ParameterizedTest
    @CsvSource({
        "ROUND_ROBIN, 499, 256, 20, true",
        "ROUND_ROBIN, 499, 2, 20, true",
        "ROUND_ROBIN, 1, 1, 0, true",
        "ROUND_ROBIN, 9, 0, 3, true",
        "ROUND_ROBIN, 9, 80, 800, false",
        "ROUND_ROBIN, 9, 0, 0, false",
        "HASH_TOPIC, 9, 256, 20, true",
        "HASH_CLIENT_ID, 9, 2, 20, false"
    })
    void listsASlowMemberFirst(SharedStrategy strategy, int others, int held, long rate, boolean lags) {
        GroupDetails details = new GroupMeasurement(
                        report(strategy, others, held, rate, 1), report(strategy, others, held, rate, 2), 1_000)
                .details(new GroupKey("g", "t", 50), 0);

        assertThat(details.members().get(0).clientId()).isEqualTo(lags ? "z" : "m0");
        assertThat(details.members())
                .allMatch(each -> each.lagging() == (lags && each.clientId().equals("z")));
        assertThat(details.total()).isEqualTo(others + 1L);
        assertThat(details.queues().keyMismatch()).isEqualTo(strategy == SharedStrategy.HASH_TOPIC);
    }
}
