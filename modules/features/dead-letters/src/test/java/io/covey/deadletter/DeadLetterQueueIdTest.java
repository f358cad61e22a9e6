package io.covey.deadletter;

import static org.assertj.core.api.Assertions.assertThat;

import io.covey.bucket.model.GroupDeclaration;
import io.covey.deadletter.DeadLetterQueueId.Owner;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

class DeadLetterQueueIdTest {
    @ParameterizedTest
    @EnumSource(Owner.class)
    void bothFormsOfANameIdentifyItsQueue(Owner owner) {
        for (String name : List.of("archive", "a.b", "sinks.a", "jobs/dead-letters", "$share/g/#", "工厂")) {
            DeadLetterQueueId id = owner.named(name);

            assertThat(DeadLetterQueueId.parse(id.toString())).isEqualTo(id);
            assertThat(DeadLetterQueueId.ofClientId(id.clientId())).isEqualTo(id);
        }
    }

    @Test
    void theBucketsUseTheSameClientIdsForGroups() {
        String filter = "$share/jobs/jobs/#";

        assertThat(Owner.GROUPS.named(filter).clientId()).isEqualTo(GroupDeclaration.deadLetterQueue(filter));
        assertThat(Owner.BACKLOGS.named(filter).clientId()).isEqualTo(GroupDeclaration.backlogQueue(filter));
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "sinks", "device/dead-letters", "queues.a"})
    void otherNamesIdentifyNoQueue(String name) {
        assertThat(DeadLetterQueueId.parse(name)).isNull();
        assertThat(DeadLetterQueueId.ofClientId(name)).isNull();
    }
}
