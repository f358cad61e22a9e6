package io.covey.management.integration;

import static org.assertj.core.api.Assertions.assertThat;

import io.covey.management.integration.GroupDeletions.Allowance;
import io.covey.management.integration.GroupDeletions.Contents;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;

@NullMarked
class GroupDeletionsTest {
    @Test
    void theSecondCountMustNotExceedThePreview() {
        Allowance previewed = new Allowance(10, 2);

        assertThat(previewed.covers(new Contents(10, 0, 2))).isTrue();
        assertThat(previewed.covers(new Contents(11, 1, 0))).isFalse();
        assertThat(previewed.covers(new Contents(0, 0, 3))).isFalse();
    }

    @Test
    void aGroupWithoutPreviewedMessagesIsNotRemovedByForce() {
        assertThat(new Allowance(0, 2).forces()).isFalse();
        assertThat(new Allowance(1, 0).forces()).isTrue();
    }
}
