package io.covey.bucket;

import static org.assertj.core.api.Assertions.assertThat;

import io.covey.bucket.command.DeclarationCommand;
import io.covey.bucket.command.MaintenanceCommand;
import io.covey.bucket.command.Result;
import io.covey.bucket.deadletter.MessageLetter;
import io.covey.protocol.Identity;
import io.covey.protocol.Message;
import io.covey.protocol.QoS;
import io.covey.protocol.topic.Namespace;
import io.covey.protocol.topic.SparkplugMetrics;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Random;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Compares purges of users' invalid messages with a list, in memory and on disk. */
@NullMarked
class UserLettersTest {
    private static final String QUEUE = MessageLetter.INVALID_QUEUE;
    private static final List<String> USERS = List.of("ann", "bob", "");

    /** More than a pin loads from disk. */
    private static final int LETTERS = 3_000;

    private final TestBucket bucket = new TestBucket();
    private final List<String> model = new ArrayList<>();

    private void append(int count) {
        Random random = new Random(count);
        for (int i = 0; i < count; i++) {
            Namespace namespace = Namespace.of(random.nextBoolean() ? "acme" : "");
            String user = USERS.get(random.nextInt(USERS.size()));
            String text = namespace.id(user) + " " + i;
            Message message = bucket.message(namespace.topic("t"), text, QoS.AT_LEAST_ONCE);
            MessageLetter letter = new MessageLetter(
                    "invalid ".repeat(100),
                    message,
                    namespace.id("c"),
                    Identity.unverified(user),
                    "",
                    SparkplugMetrics.NONE);
            bucket.runQuietly(new DeclarationCommand.AppendDeadLetter(
                    QUEUE, letter.encode(QoS.AT_LEAST_ONCE, Message.NEVER), null, Long.MAX_VALUE));
            model.add(text);
        }
    }

    private void load() {
        bucket.run(new MaintenanceCommand.PinQueue(QUEUE));
        bucket.loadAll();
    }

    private Result step(String user, long remaining, long epoch) {
        MaintenanceCommand purge = new MaintenanceCommand.PurgeUserLetters(List.of(user), remaining, epoch);
        Result result = bucket.run(purge);
        if (result instanceof Result.QueueOnDisk) {
            load();
            return bucket.run(purge);
        }
        return result;
    }

    /** Returns the number of steps. */
    private int purge(String user) {
        int purged = 0;
        int steps = 0;
        Result.UserLettersPurged step = new Result.UserLettersPurged(0, 0, 0);
        do {
            step = (Result.UserLettersPurged) step(user, step.remaining(), step.epoch());
            purged += step.purged();
            steps++;
            bucket.restart();
        } while (step.remaining() > 0);
        int before = model.size();
        model.removeIf(text -> text.startsWith(user + " "));
        assertThat(purged).isPositive().isEqualTo(before - model.size());
        return steps;
    }

    private List<String> drain() {
        List<String> texts = new ArrayList<>();
        while (bucket.describe(QUEUE).queue().messages() > 0) {
            load();
            Result.QueueContents head = bucket.run(new MaintenanceCommand.ReadQueue(QUEUE, false, 1_000));
            head.first().stream()
                    .map(entry -> Objects.requireNonNull(MessageLetter.decode(entry.message())))
                    .forEach(letter -> texts.add(TestBucket.text(letter.message())));
            bucket.run(new MaintenanceCommand.PurgeOldest(QUEUE, head.first().size(), Long.MAX_VALUE));
        }
        return texts;
    }

    @ParameterizedTest
    @CsvSource({"ann, false", "ann, true", "$tenants/acme/ann, false", "$tenants/acme/ann, true"})
    @Tag("slow")
    void otherUsersAndNamesakesInOtherTenantsKeepTheirLettersInOrder(String user, boolean onDisk) {
        append(LETTERS);
        if (onDisk) {
            bucket.spillAll(512);
        }

        assertThat(purge(user) > 1).as("rotated").isEqualTo(onDisk);

        assertThat(drain()).isEqualTo(model);
    }

    @Test
    void anotherPurgeFencesARotation() {
        append(LETTERS);
        bucket.spillAll(512);
        Result.UserLettersPurged first = (Result.UserLettersPurged) step("ann", 0, 0);
        assertThat(first.remaining()).isPositive();

        step("bob", 0, 0);

        assertThat(step("ann", first.remaining(), first.epoch())).isInstanceOf(Result.Fenced.class);
    }
}
