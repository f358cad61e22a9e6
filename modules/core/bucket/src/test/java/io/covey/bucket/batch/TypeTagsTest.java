package io.covey.bucket.batch;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.covey.bucket.command.AccessCommand;
import io.covey.bucket.command.Command;
import io.covey.bucket.command.CommandType;
import io.covey.bucket.command.DeclarationCommand;
import io.covey.bucket.command.DelayedCommand;
import io.covey.bucket.command.EventCommand;
import io.covey.bucket.command.GroupCommand;
import io.covey.bucket.command.MaintenanceCommand;
import io.covey.bucket.command.Result;
import io.covey.bucket.command.ResultType;
import io.covey.bucket.command.SharedCommand;
import io.covey.bucket.command.SpaceCommand;
import io.covey.bucket.model.UnknownFormatException;
import java.util.Arrays;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;

/** Covers what the compiler cannot: that no record reuses the type of another, and that unknown tags are rejected. */
@NullMarked
class TypeTagsTest {
    @Test
    void thereIsOneTypePerRecord() {
        assertThat(records(Command.class)).hasSameSizeAs(CommandType.values());
        assertThat(records(Result.class)).hasSameSizeAs(ResultType.values());
    }

    @Test
    void anUnknownTagIsAnUnknownFormat() {
        assertThatThrownBy(() -> CommandType.ofTag(255)).isInstanceOf(UnknownFormatException.class);
        assertThatThrownBy(() -> ResultType.ofTag(0)).isInstanceOf(UnknownFormatException.class);
    }

    private static Stream<Class<?>> records(Class<?> type) {
        if (type.isRecord()) {
            return Stream.of(type);
        }
        if (type == Command.SharedBase.class) {
            return Stream.of(SharedCommand.class, GroupCommand.class, DeclarationCommand.class)
                    .flatMap(TypeTagsTest::records);
        }

        if (type == Command.DelayedBase.class) {
            return records(DelayedCommand.class);
        }
        if (type == Command.EventBase.class) {
            return records(EventCommand.class);
        }
        if (type == Command.AccessBase.class) {
            return records(AccessCommand.class);
        }
        if (type == Command.SpaceBase.class) {
            return records(SpaceCommand.class);
        }
        if (type == Command.MaintenanceBase.class) {
            return records(MaintenanceCommand.class);
        }
        return Arrays.stream(type.getPermittedSubclasses()).flatMap(TypeTagsTest::records);
    }
}
