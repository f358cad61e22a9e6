package io.covey.observability;

import static org.assertj.core.api.Assertions.assertThat;

import io.covey.bucket.eviction.OfflineDropCounts;
import io.covey.bucket.model.DropReport;
import io.covey.bucket.model.DropReport.Cause;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class DropLogTest {
    private static final long MINUTE = DropLog.PERIOD_NANOS;

    private final List<String> lines = new ArrayList<>();
    private final DropLog log = new DropLog(lines::add);

    @BeforeEach
    void setLimits() {
        log.lookUpLimitsIn(key -> 600);
    }

    private static DropReport full(String clientId, long count) {
        return new DropReport(clientId, Cause.QUEUE_MESSAGES, 10, "a/b", count);
    }

    private long sum(String field) {
        Matcher numbers = Pattern.compile(" " + field + "(\\d+)").matcher(String.join("\n", lines));
        return numbers.results()
                .mapToLong(each -> Long.parseLong(each.group(1)))
                .sum();
    }

    @Test
    void theFirstDropIsLoggedImmediatelyAndTheRestOnceAMinute() {
        log.add(full("c", 3), 0);
        assertThat(lines)
                .containsExactly("dropped acknowledged messages; clientId='c' count=3 reason=queue_full"
                        + " limit=mqtt.queue.messages value=10 topic='a/b'."
                        + " Raise the limit, or check why the subscriber is offline or slow");

        log.add(full("c", 1), 1);
        log.add(full("c", 7), 2);
        log.tick(MINUTE - 1);
        assertThat(lines).hasSize(1);
        log.tick(MINUTE);
        log.tick(2 * MINUTE);
        assertThat(lines).hasSize(2).last().asString().contains("clientId='c' count=8 ");

        log.add(full("c", 1), 2 * MINUTE + 1);
        assertThat(lines).hasSize(3);
    }

    @Test
    void theBacklogOfAnEndedGroupIsNotCountedAsItsDrops() {
        log.add(full("$share/g/t", 2), 0);
        log.add(new DropReport("$share/g/t", Cause.GROUP_ENDED, 0, "t", 5), 1);

        assertThat(log.groupDrops()).containsEntry("$share/g/t", 2L);
        assertThat(sum("count=")).isEqualTo(7);
    }

    @Test
    void causesOfOneReasonDoNotShareALine() {
        log.add(new DropReport("c", Cause.DELAYED_REJECTED, 0, "a", 1), 0);
        log.add(new DropReport("c", Cause.DELAYED_NOT_RETAINED, 0, "b", 1), 1);
        log.add(new DropReport("c", Cause.TENANT_NOT_RETAINED, 0, "c", 1), 2);

        assertThat(lines).hasSize(3);
        assertThat(lines.get(0)).contains("reason=delayed_rejected topic='a'. A subscriber's queue");
        assertThat(lines.get(1)).contains("reason=delayed_rejected topic='b'. They were delivered, but not retained");
        assertThat(lines.get(2)).contains("reason=tenant_quota topic='c'. They were delivered, but not retained");
    }

    @Test
    void pendingDropsAreLoggedWhenTheNodeStops() {
        log.add(full("c", 1), 0);
        log.add(full("c", 2), 1);

        log.flush();
        log.flush();

        assertThat(lines).hasSize(2);
        assertThat(sum("count=")).isEqualTo(3);
    }

    @Test
    void aHundredThousandSessionsAreSummarisedWithoutLosingACount() {
        for (int round = 0; round < 3; round++) {
            for (int i = 0; i < 100_000; i++) {
                log.add(full("device-" + i, 2), round);
            }
        }
        log.tick(5);
        assertThat(lines).hasSize(DropLog.SESSIONS_MAX + 1);
        assertThat(sum("sessions=~")).isBetween(98_000L, 102_000L);

        log.add(full("$bridge/plant", 1), 6);
        log.add(new DropReport("other", Cause.TOO_LARGE, 100, "a", 1), 6);
        assertThat(lines).as("other limits have lines of their own").hasSize(DropLog.SESSIONS_MAX + 3);
        log.tick(MINUTE + 6);
        assertThat(sum("count=")).isEqualTo(600_002);

        log.tick(3 * MINUTE);
        log.add(full("late", 1), 3 * MINUTE);
        assertThat(lines).last().asString().contains("clientId='late'");
    }

    @Test
    void clientIdsThatLookLikeBridgesAreBoundedToo() {
        for (int i = 0; i < 5_000; i++) {
            log.add(full("$bridge/" + i, 1), 0);
        }
        log.tick(0);

        assertThat(lines).hasSize(DropLog.BRIDGE_LIMITS_MAX + 1);
        assertThat(sum("count=")).isEqualTo(5_000);
    }

    @Test
    void theSummaryOfEvictionsNamesTheFilters() {
        OfflineDropCounts losses = new OfflineDropCounts();
        losses.count(List.of("plant/#"), 30);
        log.noteEvicted(losses);
        for (int i = 0; i < 30; i++) {
            log.add(new DropReport("random-" + i, Cause.EVICTED_FOR_NODE, 0, "", 1), 0);
        }

        log.tick(1);

        assertThat(lines)
                .last()
                .asString()
                .startsWith("dropped acknowledged messages for more sessions; sessions=~10 example='random-29' count=10"
                        + " reason=evicted limit=mqtt.memory-limit value=600 filters='plant/#'. ");
    }

    @ParameterizedTest
    @CsvSource({
        "$bridge/plant, QUEUE_MESSAGES, 5, reason=queue_full limit=bridges.plant.queue-messages value=5",
        "$bridge/plant, QUEUE_BYTES, 5, reason=queue_full limit=bridges.plant.queue-bytes value=5",
        "$bridge/plant, QUEUE_EXPIRED, 5, reason=expired limit=bridges.plant.queue-expiry value=5",
        "$share/g/a, QUEUE_BYTES, 5, group='$share/g/a' count=1 reason=queue_full limit=mqtt.queue.bytes value=5",
        "c, MESSAGE_EXPIRED, 600, limit=mqtt.message-expiry.max value=600",
        "c, MESSAGE_EXPIRED, 599, limit=MessageExpiryInterval value=599",
        "c, SESSION_EXPIRED, 600, limit=mqtt.session.expiry.max value=600",
        "c, SESSION_EXPIRED, 599, limit=SessionExpiryInterval value=599",
        "c, EVICTED_FOR_BUCKET, 5, limit=mqtt.bucket.bytes value=5",
        "c, CLEAN_START, 0, reason=clean_start. Connect"
    })
    void theLineNamesTheLimitToRaise(String receiver, Cause cause, long limit, String expected) {
        log.add(new DropReport(receiver, cause, limit, "", 1), 0);

        assertThat(lines).singleElement().asString().contains(expected);
    }

    @Test
    void aClientCannotForgeALogLine() {
        log.add(new DropReport("$bridge/a\nERROR", Cause.QUEUE_BYTES, 1, "b\rERROR", 1), 0);

        assertThat(lines).singleElement().asString().doesNotContain("\n", "\r");
    }

    @Test
    void onlyTheLatestCleanStartsAreCached() {
        DropLog cache = new DropLog(line -> {});
        for (int i = 0; i < 20_000; i++) {
            cache.add(new DropReport("device-" + i, DropReport.Cause.CLEAN_START, 0, "t", 3), 0);
        }

        assertThat(cache.cleanStartOf("device-0", 0)).isNull();
        assertThat(cache.cleanStartOf("device-10000", 5_000_000)).isEqualTo(new ClientHistory.Discard(3, 5));
    }
}
