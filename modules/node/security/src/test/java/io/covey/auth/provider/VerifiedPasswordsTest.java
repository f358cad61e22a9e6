package io.covey.auth.provider;

import static io.covey.auth.TestLogIn.bytes;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.Arrays;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class VerifiedPasswordsTest {
    private static final byte[] KEY = bytes("key");
    private static final byte[] OTHER_KEY = bytes("other key");
    private static final byte[] PASSWORD = bytes("secret");
    private static final int MANY = 100_000;

    @Test
    void anotherNodeLearnsWhichPasswordMatchedWhichHash() {
        VerifiedPasswordCache first = node(KEY);
        VerifiedPasswordCache second = node(KEY);
        first.add(PASSWORD, "hash");

        second.learn(first.takeNewEntries());

        assertThat(second.isKnown(PASSWORD, "hash")).isTrue();
        assertThat(second.isKnown(bytes("other"), "hash")).isFalse();
        assertThat(second.isKnown(PASSWORD, "hash of the same password, set again"))
                .isFalse();
        assertThat(first.takeNewEntries()).as("told once").isEmpty();
        assertThat(second.takeNewEntries()).as("not told on").isEmpty();
    }

    /** What travels is of no use to whoever does not know the secret. */
    @Test
    void nodesWithOtherKeysLearnNothing() {
        VerifiedPasswordCache told = node(KEY);
        told.add(PASSWORD, "hash");
        byte[] news = told.takeNewEntries();

        for (VerifiedPasswordCache other : List.of(node(OTHER_KEY), node(), new VerifiedPasswordCache())) {
            other.learn(news);
            assertThat(other.isKnown(PASSWORD, "hash")).isFalse();
        }
    }

    @Test
    void withoutAKeyANodeRemembersForItself() {
        VerifiedPasswordCache alone = node();
        alone.add(PASSWORD, "hash");

        assertThat(alone.areShared()).isFalse();
        assertThat(alone.isKnown(PASSWORD, "hash")).isTrue();
        assertThat(alone.takeNewEntries()).isEmpty();
    }

    /** Nodes get the new key one by one, and then lose the former one in the same way. */
    @Test
    void whatTheNodesKnowOutlivesAChangeOfTheKey() {
        VerifiedPasswordCache before = node(OTHER_KEY);
        VerifiedPasswordCache between = node(KEY, OTHER_KEY);
        VerifiedPasswordCache after = node(KEY);
        before.add(PASSWORD, "hash");
        between.add(PASSWORD, "later hash");

        between.learn(before.takeNewEntries());
        before.learn(between.takeNewEntries());
        assertThat(before.isKnown(PASSWORD, "later hash")).isTrue();
        assertThat(between.isKnown(PASSWORD, "hash")).isTrue();
        between.all().forEach(after::learn);

        assertThat(after.isKnown(PASSWORD, "hash")).isTrue();
        assertThat(after.isKnown(PASSWORD, "later hash")).isTrue();
    }

    @Test
    void whatIsNotUsedGivesWayWhenTooMuchIsTold() {
        VerifiedPasswordCache small = VerifiedPasswordCache.of(List.of(KEY), 1_000);
        small.add(PASSWORD, "used");
        small.add(PASSWORD, "unused");
        VerifiedPasswordCache other = node(KEY);

        for (int i = 0; i < 5_000; i++) {
            other.add(PASSWORD, "of a file that this node does not have " + i);
            small.learn(other.takeNewEntries());
            assertThat(small.isKnown(PASSWORD, "used")).isTrue();
        }

        assertThat(small.isKnown(PASSWORD, "unused")).isFalse();
        assertThat(small.all().stream().mapToInt(part -> part.length / 16).sum())
                .isLessThanOrEqualTo(1_000);
    }

    @Test
    @Tag("slow")
    void newsIsBoundedAndWhoComesLaterGetsAllInParts() {
        VerifiedPasswordCache first = VerifiedPasswordCache.of(List.of(KEY), 4 * MANY);
        IntStream.range(0, MANY).forEach(i -> first.add(PASSWORD, "hash " + i));
        VerifiedPasswordCache late = VerifiedPasswordCache.of(List.of(KEY), 4 * MANY);

        assertThat(first.takeNewEntries()).hasSize(16 * VerifiedPasswordCache.TOLD_MAX);
        assertThat(first.all()).allMatch(part -> part.length <= 16 * VerifiedPasswordCache.TOLD_MAX);
        first.all().forEach(late::learn);

        assertThat(IntStream.range(0, MANY)).allMatch(i -> late.isKnown(PASSWORD, "hash " + i));
    }

    @Test
    void halfAMessageTeachesWhatIsWhole() {
        VerifiedPasswordCache first = node(KEY);
        first.add(PASSWORD, "hash");
        byte[] news = first.takeNewEntries();
        VerifiedPasswordCache second = node(KEY);

        second.learn(Arrays.copyOf(news, news.length + 5));

        assertThat(second.isKnown(PASSWORD, "hash")).isTrue();
    }

    private static VerifiedPasswordCache node(byte[]... keys) {
        return VerifiedPasswordCache.of(List.of(keys));
    }
}
