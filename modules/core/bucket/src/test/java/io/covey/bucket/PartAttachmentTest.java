package io.covey.bucket;

import static org.assertj.core.api.Assertions.assertThat;

import io.covey.bucket.command.GroupCommand;
import io.covey.bucket.command.GroupUpdate;
import io.covey.bucket.command.Result;
import io.covey.bucket.model.GroupLayout;
import io.covey.bucket.model.GroupSize;
import io.covey.bucket.model.QueueName;
import io.covey.bucket.model.SharedPolicy;
import io.covey.bucket.model.SharedStrategy;
import org.junit.jupiter.api.Test;

class PartAttachmentTest {
    private static final QueueName PART = QueueName.ofGroup("$share/g/jobs", 7);

    private final TestBucket bucket = new TestBucket();

    @Test
    void aConnectionThatAttachesAfterItsSuccessorIsFenced() { // [MQTT-4.6.0-6]
        GroupLayout layout = new GroupLayout(SharedStrategy.ROUND_ROBIN, 1);
        GroupUpdate configure =
                new GroupUpdate.Configure(PART, layout, SharedPolicy.ROUND_ROBIN, true, GroupSize.EMPTY, null);
        bucket.run(new GroupCommand.Update(configure, 1));

        assertThat(attach("worker", 2)).isInstanceOf(Result.Done.class);
        assertThat(attach("worker", 1)).isInstanceOf(Result.Fenced.class);
        assertThat(attach("worker", 3)).isInstanceOf(Result.Done.class);
        assertThat(attach("other", 1)).isInstanceOf(Result.Done.class);
    }

    private Result attach(String clientId, long epoch) {
        GroupCommand.Attachment connection =
                new GroupCommand.Attachment(bucket.sender, bucket.nextFeed++, clientId, 1, epoch, true);
        return bucket.answer(new GroupCommand.Attach(PART, connection, 1, 0));
    }
}
