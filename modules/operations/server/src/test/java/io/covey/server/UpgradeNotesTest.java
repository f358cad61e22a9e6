package io.covey.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.covey.config.ConfigurationLoader;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class UpgradeNotesTest {
    private static List<String> notes(String settings, boolean hasUsers) {
        return UpgradeNotes.of(ConfigurationLoader.load(null, Map.of(), List.of(settings.split(" & "))), hasUsers);
    }

    @Test
    void anAnonymousNodeNeedsNoStep() {
        assertThat(notes("node.name=a", false)).isEmpty();
    }

    @Test
    void storedUsersNeedTheStepsOfANodeWithAuthentication() {
        assertThat(notes("node.name=a", true)).isNotEmpty().isEqualTo(notes("auth.password-file=p", false));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            cluster.enabled=true & cluster.secret=s | cluster.encryption=permissive    | require encryption
            auth.jwt.key-file=k                     | access.allow-without-rules=true  | close the broker
            auth.http.url=http://localhost/a        | access.rules=allow all           | close the broker
            access.rules=allow all                  | access.refused-publish=reject    | denied MQTT 3 publish
            auth.password-file=p                    | auth.password-file=              | deleting a user
            auth.password-file=p                    | auth.password-file=              | session now needs a user
            """)
    void aNoteAppliesUntilItsStepIsTaken(String settings, String step, String text) {
        assertThat(notes(settings, false)).anyMatch(note -> note.contains(text));
        assertThat(notes(settings + " & " + step, false)).noneMatch(note -> note.contains(text));
    }
}
