package io.covey.cli.rest;

import static org.assertj.core.api.Assertions.assertThat;

import io.covey.api.ChangeStatus.NodeError;
import io.covey.api.ConfigurationApi.ChangeEffect;
import io.covey.api.Missing;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;

@NullMarked
class ChangePreviewTest {
    private static boolean asks(List<String> warnings, List<NodeError> failed) {
        return ChangePreview.needsConfirmation(new ChangeEffect(
                0,
                0,
                0,
                0,
                List.of(),
                null,
                true,
                false,
                0,
                List.of(),
                warnings,
                List.of(),
                failed,
                Missing.NONE,
                List.of(),
                false,
                null));
    }

    @Test
    void aWarningOrARejectingNodeNeedsConfirmation() {
        assertThat(asks(List.of(), List.of())).isFalse();
        assertThat(asks(List.of("clients may gain access"), List.of())).isTrue();
        assertThat(asks(List.of(), List.of(new NodeError("b", "no such file")))).isTrue();
    }
}
