package io.covey.access;

import io.covey.connection.publish.DelayedTopic;
import io.covey.connection.publish.PublishChecks;
import io.covey.connection.settings.SessionSettings;
import io.covey.protocol.Properties;
import io.covey.protocol.QoS;
import io.covey.protocol.ReasonCode;
import io.covey.protocol.packet.Connect;
import java.util.function.Function;

/** Applies to a tested publish what a connection does before it consults the ACL. */
public final class TopicPrecheck {
    private TopicPrecheck() {}

    /** Denies a reserved or oversized topic, and otherwise tests the ACL, for a delayed publish with its target. */
    public static AccessRules.CheckResult publish(
            String topic, String clientId, SessionSettings settings, Function<String, AccessRules.CheckResult> acl) {
        String target = topic;
        if (DelayedTopic.isDelayed(topic, settings)) {
            DelayedTopic delayed = DelayedTopic.parse(topic);
            if (delayed == null) {
                return denied(DelayedTopic.EXPECTED);
            }
            target = delayed.target();
        }
        // A Will has the topic checks of a PUBLISH, and needs no connection.
        ReasonCode rejection = PublishChecks.rejection(
                new Connect.Will(target, new byte[0], QoS.AT_MOST_ONCE, false, Properties.EMPTY), clientId, settings);
        return rejection == null ? acl.apply(target) : denied(PublishChecks.describe(rejection, target, settings));
    }

    private static AccessRules.CheckResult denied(String why) {
        return new AccessRules.CheckResult(false, "Covey: " + why);
    }
}
