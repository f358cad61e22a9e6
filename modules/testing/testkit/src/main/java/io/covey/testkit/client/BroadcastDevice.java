package io.covey.testkit.client;

import io.covey.protocol.Properties;
import io.covey.protocol.QoS;
import io.covey.protocol.packet.ControlPacket;
import io.covey.protocol.packet.Publish;
import io.covey.protocol.packet.SubAck;
import io.covey.protocol.packet.Subscribe;
import io.covey.protocol.packet.SubscriptionRequest;
import io.covey.testkit.check.History;
import io.covey.testkit.client.SimulatedBroadcasts.Notice;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * A device of {@link SimulatedBroadcasts}. It returns for short visits, which may end in the middle of its backlog, and
 * compares what it receives with a plain list.
 */
final class BroadcastDevice extends SimulatedReceiver {
    /** Shortly after the phase of faults. */
    private static final long LONG_ABSENCES_END_MICROS = 50_000_000;

    private final List<SubscriptionRequest> subscriptions = new ArrayList<>();
    private final List<Notice> published;

    /** The matching messages that were first sent after the SUBACK and have not arrived, oldest first. */
    private final List<Notice> expected = new ArrayList<>();

    private final BitSet seen = new BitSet();
    private int firstAfterSubAck = -1;
    private boolean visiting;

    /** @param published the messages of all backends by number, which grows during the run */
    BroadcastDevice(Environment world, String id, List<String> filters, List<Notice> published) {
        super(world, id, false);
        this.published = published;
        for (String filter : filters) {
            QoS qos = events.chance(0.7) ? QoS.EXACTLY_ONCE : QoS.AT_LEAST_ONCE;
            subscriptions.add(new SubscriptionRequest(filter, qos, false, false, 0));
        }
    }

    /** Records a message before its first transmission. */
    void expect(Notice notice) {
        if (isSubscribed() && deliveryQos(notice) != null) {
            expected.add(notice);
        }
    }

    /** Records that the publisher got an error. A full queue may still have let the message reach this device. */
    void rejected(Notice notice) {
        expected.remove(notice);
        checkSent(notice);
    }

    private void checkSent(Notice notice) {
        if (notice.unsent && seen.get(notice.number)) {
            throw violation("received " + notice + ", which was rejected for a fair share");
        }
    }

    private boolean isSubscribed() {
        return firstAfterSubAck >= 0;
    }

    /** Returns the QoS at which a message must arrive, or null if no subscription matches. */
    private @Nullable QoS deliveryQos(Notice notice) {
        return subscriptions.stream()
                .filter(each -> matches(each.filter(), notice.topic))
                .map(each -> each.qos() == QoS.EXACTLY_ONCE ? notice.qos : each.qos())
                .max(Comparator.naturalOrder())
                .orElse(null);
    }

    private static boolean matches(String filter, String topic) {
        return filter.endsWith("+") ? topic.regionMatches(0, filter, 0, filter.length() - 1) : filter.equals(topic);
    }

    @Override
    protected void connected(boolean sessionPresent) {
        if (isSubscribed() && !sessionPresent) {
            throw violation("found no session");
        }
        if (!isSubscribed() || events.chance(0.2)) {
            send(new Subscribe(1, Properties.EMPTY, subscriptions));
        } else {
            leaveLater();
        }
    }

    @Override
    protected void packet(ControlPacket packet) {
        if (packet instanceof SubAck) {
            firstAfterSubAck = isSubscribed() ? firstAfterSubAck : published.size();
            leaveLater();
        } else {
            super.packet(packet);
        }
    }

    private void leaveLater() {
        if (visiting) {
            return;
        }
        visiting = true;
        events.after(events.between(0, events.chance(0.5) ? 100_000 : 2_000_000), () -> {
            visiting = false;
            if (!isStopped()) {
                long longestMicros = events.chance(0.3)
                        ? 2_000_000
                        : Math.max(8_000_000, LONG_ABSENCES_END_MICROS - events.nowMicros());
                disconnectFor(events.between(longestMicros / 4, longestMicros));
            }
        });
    }

    @Override
    protected void message(Publish publish, History.@Nullable PublishKey key) {
        Notice notice = published.get((int) Objects.requireNonNull(key).number());
        boolean afterSubAck = isSubscribed() && notice.number >= firstAfterSubAck;
        QoS qos = deliveryQos(notice);
        if (qos == null || !publish.topic().equals(notice.topic) || (afterSubAck && publish.qos() != qos)) {
            throw violation("received " + notice + " on " + publish.topic() + " at " + publish.qos());
        }
        boolean publishedTwice = (notice.qos == QoS.AT_LEAST_ONCE || notice.rejectable) && notice.transmissions > 1;
        if (seen.get(notice.number)) {
            boolean redelivered = publish.qos() == QoS.AT_LEAST_ONCE && publish.dup();
            if (!publishedTwice && !redelivered) {
                throw violation("received " + notice + " twice");
            }
        } else if (afterSubAck
                && !notice.rejected
                && !(publishedTwice && notice.isOptional())) { // a late copy may outlive the first
            checkOrder(notice);
        }
        if (!seen.get(notice.number) && --notice.arrivalsLeft < 0) {
            throw violation("received " + notice + ", which was recalled");
        }
        seen.set(notice.number);
        checkSent(notice);
    }

    private void checkOrder(Notice notice) {
        if (!expected.remove(notice)) {
            throw violation("received " + notice + " after a later one");
        }
        Predicate<Notice> overtaken = each -> each.number < notice.number && each.backend.equals(notice.backend);
        expected.removeIf(overtaken.and(Notice::isOptional));
        for (Notice each : expected) {
            if (overtaken.test(each)) {
                throw violation("received " + notice + " without " + each);
            }
        }
    }

    private History.InvariantViolated violation(String what) {
        return new History.InvariantViolated("[broadcasts] " + id + " " + what);
    }

    String describeWait() {
        return id + (isConnected() ? "" : " is offline and") + " waits for "
                + expected.stream().filter(each -> !each.isOptional()).limit(3).toList();
    }

    @Override
    public boolean isIdle() {
        return isConnected()
                && isSubscribed()
                && !visiting
                && !awaitsRelease()
                && expected.stream().allMatch(Notice::isOptional);
    }
}
