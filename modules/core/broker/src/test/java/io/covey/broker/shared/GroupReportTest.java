package io.covey.broker.shared;

import static org.assertj.core.api.Assertions.assertThat;

import io.covey.broker.TestClient;
import io.covey.broker.operator.GroupReport;
import io.covey.bucket.command.GroupQueuesQuery;
import io.covey.bucket.command.GroupQueuesQuery.Condition;
import io.covey.bucket.command.GroupQueuesQuery.Home;
import io.covey.bucket.command.GroupQueuesQuery.Member;
import io.covey.bucket.command.GroupQueuesQuery.Spreading;
import io.covey.protocol.QoS;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.IntStream;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;

@NullMarked
class GroupReportTest {
    private final GroupFixture groups = new GroupFixture(50);

    private GroupReport report(String group) {
        List<GroupReport> reports = new ArrayList<>();
        groups.node()
                .node
                .ranking()
                .rank(
                        new GroupQueuesQuery(GroupFixture.filter(group), "t/0"),
                        GroupQueuesQuery.QUEUES_MAX,
                        page -> reports.add(GroupReport.of(page)));
        groups.cluster.time.pass(10);
        return reports.get(0);
    }

    private Home home(String group) {
        return Objects.requireNonNull(report(group).home());
    }

    private void publish(int topics) {
        TestClient device = groups.connect("device");
        IntStream.range(0, topics).forEach(i -> device.publish("t/" + i, "x", QoS.AT_LEAST_ONCE));
        groups.passSeconds(5);
    }

    @Test
    void attributesTheBacklogOfAllPartsToTheSlowMember() {
        TestClient fast = groups.member("a", "topic");
        TestClient slow = groups.member("b", "topic");
        publish(100);
        slow.acknowledges = false;
        publish(400);

        GroupReport report = report("topic");
        Member behind = Objects.requireNonNull(report.members().get("b"));
        assertThat(home("topic").spreading()).isEqualTo(Spreading.SPREAD);
        assertThat(home("topic").keyOwner())
                .isEqualTo(fast.all(TestClient.Got.class).get(0).topic().equals("t/0") ? "a" : "b");
        assertThat(behind.has(Condition.BUSY)).isTrue();
        assertThat(behind.waiting()).isPositive().isEqualTo(report.size().messages());
        assertThat(behind.held() + behind.waiting() + behind.completed())
                .isEqualTo(500L - fast.payloads().size());
        assertThat(groups.cluster.buckets.replicasAreEqual()).isTrue();
    }

    @Test
    void reportsMessagesThatAreSetAside() {
        groups.member("a", "any");
        groups.denied.add("t/0");
        publish(3);

        assertThat(report("any").setAside()).isEqualTo(1);
        assertThat(groups.totals().groups().setAside()).isEqualTo(1);
        assertThat(report("any").members().values()).singleElement().matches(each -> each.has(Condition.DENIED_TOPICS));
        assertThat(home("any").spreading()).isEqualTo(Spreading.BELOW_THRESHOLD);
        assertThat(report("unknown").home()).isNull();
    }

    @Test
    void namesTheStickyMember() {
        groups.member("b", "sticky").acknowledges = false;
        groups.member("a", "sticky");
        publish(100);

        assertThat(home("sticky").keyOwner()).isEqualTo("b");
        assertThat(home("sticky").spreading()).isEqualTo(Spreading.STICKY);
        assertThat(groups.totals().groups().unspread()).isEqualTo(Map.of(Spreading.STICKY, 1));
    }
}
