package io.covey.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.covey.config.ConfigurationLoader;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class UpgradeNotesTest {
    private static List<String> notes(String settings) {
        return notes(settings, UpgradeNotes.Stored.NOTHING);
    }

    private static List<String> notes(String settings, UpgradeNotes.Stored stored) {
        return UpgradeNotes.of(ConfigurationLoader.load(null, Map.of(), List.of(settings.split(" & "))), stored);
    }

    @Test
    void anAnonymousNodeNeedsNoStep() {
        assertThat(notes("node.name=a")).isEmpty();
    }

    @Test
    void storedUsersAndTokensNeedTheStepsOfANodeWithAuthentication() {
        assertThat(notes("node.name=a", new UpgradeNotes.Stored(true, false)))
                .anyMatch(note -> note.contains("access.allow-without-rules=true"))
                .anyMatch(note -> note.contains("auth.bind-sessions now"))
                .anyMatch(note -> note.contains("management.trust-local now"));
        assertThat(notes("node.name=a", new UpgradeNotes.Stored(false, true)))
                .singleElement()
                .asString()
                .contains("management.trust-local now");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
storage.sync-interval=10s | storage.durability=os | storage.durability now
storage.max-size=1GiB | mqtt.memory-overflow=drop-longest-absent | mqtt.memory-overflow now
mqtt.queue.bytes=1MiB | mqtt.queue.overflow=drop-newest | mqtt.queue.overflow now
storage.durability=memory | mqtt.memory-overflow=refuse | mqtt.memory-overflow now
groups.g.filter=a & groups.g.max-messages=9 | groups.g.overflow=drop-newest | mqtt.queue.overflow now
bridges.b.topics=a out 1 & bridges.b.queue-bytes=1MiB | mqtt.queue.overflow=drop-newest | mqtt.queue.overflow now
mqtt.connect-timeout=5s & listeners.w.type=websocket & listeners.w.port=8080 | mqtt.connect-timeout=30s | handshakes
cluster.backup-count=2 | cluster.backup-count=3 | two of three replicas
validations.v.topics=a | validations.v.mqtt3-action=drop | invalid MQTT 3 messages
mqtt.queue.transient-messages=100 | mqtt.queue.overflow=drop-newest | is now disconnected
auth.password-file=p | auth.bind-sessions=true | auth.bind-sessions now
auth.password-file=p | access.rules=allow all | clients without rules
auth.password-file=p | access.open-events=true | access.open-events now
auth.password-file=p | management.trust-local=true | management.trust-local now
management.users-file=u | management.trust-local=false | management.trust-local now
auth.password-file=p & cluster.format-version=14 | cluster.format-version=auto | groups have no owners
                    auth.password-file=p | auth.password-file= | its first member
bridges.b.topics=a/# in 1; b | bridges.b.topics=a/# in 1; b out 0 | rule without a QoS
bridges.b.topics=a in "" x/ | bridges.b.topics=a "" 2 x/ | rule without a QoS
tenancy.attribute=site | tenancy.required=true | tenancy.required now
tenancy.attribute=site | tenancy.metrics-tenants=500 | own traffic counters
auth.jwt.key-file=k | auth.jwt.require-expiry=true | the claim exp
auth.jwt.key-file=k | auth.jwt.allow-superuser=false | is_superuser
listeners.s.port=8883 & listeners.s.client-ca-file=ca | listeners.s.client-ca-file= | openssl verify
listeners.w.type=websocket & listeners.w.port=8080 | listeners.w.allowed-origins=* | allowed-origins
sinks.r.type=republish & sinks.r.topic=a/${id} | sinks.r.topic=${topic}/${id/#} | dead letter
sinks.r.type=republish & sinks.r.payload=[${v}] | sinks.r.payload=${v} | now escaped
""")
    void aNoteAppearsUntilItsStepIsTaken(String settings, String step, String note) {
        assertThat(notes(settings)).anyMatch(each -> each.contains(note));
        assertThat(notes(settings + " & " + step)).noneMatch(each -> each.contains(note));
    }
}
