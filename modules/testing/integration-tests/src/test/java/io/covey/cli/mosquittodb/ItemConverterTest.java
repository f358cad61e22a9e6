package io.covey.cli.mosquittodb;

import static org.assertj.core.api.Assertions.assertThat;

import io.covey.api.migration.MigrationApi.MigrationItem;
import io.covey.it.migration.MosquittoFiles;
import java.io.IOException;
import java.lang.foreign.MemorySegment;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.function.Predicate;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Checks that an import accounts for every message of a mosquitto.db. */
@NullMarked
class ItemConverterTest {
    /** Seven are queued, one is retained, and one awaits its PUBREL. */
    private static final int MESSAGES = 9;

    private static final List<String> CLIENTS = List.of("rec-backend", "rec-sleeper", "rec-bulk", "rec-busy");
    private static final long NOW = 1_800_000_000L;
    private static final int CLIENT_FIELDS_BYTES = 24;

    private static final class Report implements ItemConverter.Target {
        final List<MigrationItem> items = new ArrayList<>();
        final Map<String, Long> omitted = new HashMap<>();
        final List<String> problems = new ArrayList<>();
        long accounted;

        @Override
        public void add(MigrationItem item, long bytes) {
            items.add(item);
            accounted += item.messages().size();
        }

        @Override
        public void omit(String what, long count) {
            omitted.merge(what, count, Long::sum);
            accounted += what.contains("messages") ? count : 0;
        }

        @Override
        public void reject(String subject, String reason, Map<DataKind, Integer> lost) {
            problems.add(subject + ": " + reason);
            for (DataKind kind : List.of(DataKind.QUEUED, DataKind.RETAINED, DataKind.UNRELEASED)) {
                accounted += lost.getOrDefault(kind, 0);
            }
        }

        /** Describes what all versions of the format have. */
        List<String> content() {
            List<String> lines = new ArrayList<>();
            for (MigrationItem item : items) {
                if (item.session() != null) {
                    lines.add(item.clientId() + " " + item.session().expirySeconds() + " "
                            + item.session().firstPacketId() + " "
                            + item.session().unreleasedPacketIds());
                    item.session().subscriptions().forEach(each -> lines.add(each.filter() + " " + each.qos()));
                }
                item.messages()
                        .forEach(each -> lines.add(item.kind() + " " + each.topic() + " " + each.payload() + " "
                                + each.qos() + " " + each.retain() + " " + each.packetId()));
            }
            return lines;
        }
    }

    private static Report convert(byte[] file, Predicate<String> excluded, Predicate<String> bridges)
            throws InterruptedException {
        Report report = new Report();
        MosquittoDatabase database = new MosquittoDatabase(MemorySegment.ofArray(file));
        new ItemConverter(database, excluded, bridges, ItemConverter.Owners.LAST_USER, NOW, report).convert();
        assertThat(report.accounted).as("imported, omitted or rejected").isEqualTo(MESSAGES);
        return report;
    }

    private static Report convert(byte[] file) throws InterruptedException {
        return convert(file, _ -> false, _ -> false);
    }

    /** Changes the expiry in a client's chunk, which has the client id and then the user. */
    private static byte[] withExpiry(byte[] file, String clientId, int seconds, long expiresEpochSeconds) {
        ByteBuffer changed = ByteBuffer.wrap(file.clone());
        byte[] id = clientId.getBytes(StandardCharsets.UTF_8);
        for (int at = 23; at < file.length; at += 8 + changed.getInt(at + 4)) {
            int idAt = at + 8 + CLIENT_FIELDS_BYTES;
            if (changed.getInt(at) == Chunks.CLIENT
                    && Arrays.equals(id, Arrays.copyOfRange(file, idAt, idAt + id.length))) {
                changed.putLong(at + 8, Long.reverseBytes(expiresEpochSeconds)).putInt(at + 16, seconds);
            }
        }
        return changed.array();
    }

    private static byte[] replaced(byte[] file, String text, String other) {
        return new String(file, StandardCharsets.ISO_8859_1)
                .replace(text, other)
                .getBytes(StandardCharsets.ISO_8859_1);
    }

    @ParameterizedTest
    @CsvSource({"2,0", "3,4", "3,8", "4,4", "4,8"})
    void anOldFileHasTheSameSessionsAndMessages(int version, int timeBytes) throws Exception {
        byte[] recorded = MosquittoFiles.recorded();
        Report old = convert(MosquittoFiles.asOldVersion(recorded, version, timeBytes));

        assertThat(old.problems).isEmpty();
        assertThat(old.content()).isEqualTo(convert(recorded).content());
    }

    @Test
    void theUnsentMessagesOfABridgeAreAProblem() throws Exception {
        byte[] recorded = MosquittoFiles.recorded();
        byte[] beforeFix = withExpiry(recorded, "rec-bulk", 0, 0);

        for (byte[] file : List.of(recorded, beforeFix)) {
            assertThat(convert(file, _ -> false, "rec-bulk"::equals).problems)
                    .singleElement()
                    .asString()
                    .contains("the session rec-bulk", "yet to send 2 messages");
        }
        assertThat(convert(beforeFix).problems).singleElement().asString().contains("rec-bulk: it has 2 messages");
        assertThat(convert(recorded, _ -> false, "rec-backend"::equals).problems)
                .isEmpty();
    }

    @Test
    void theMessagesOfOmittedSessionsAreCounted() throws Exception {
        Report report =
                convert(withExpiry(MosquittoFiles.recorded(), "rec-bulk", 60, NOW - 1), "rec-busy"::equals, _ -> false);

        assertThat(report.problems).isEmpty();
        assertThat(report.omitted)
                .containsEntry("messages of expired sessions", 2L)
                .containsEntry("messages of excluded sessions", 4L);
    }

    @Test
    void aProblemOfOneMessageNamesIt() throws Exception {
        // Turns each Content Type into a Response Topic with a wildcard.
        byte[] invalid = replaced(MosquittoFiles.recorded(), "\3\0\ntext/plain", "\10\0\ntext/+/bad");
        Report report = convert(replaced(invalid, "rec/sleeper/b", "rec/sleeper/\u00FF"));

        assertThat(report.problems)
                .satisfiesExactly(
                        each -> assertThat(each)
                                .startsWith("the message on rec/sleeper/\u00E4 for rec-sleeper: its properties"),
                        each -> assertThat(each)
                                .startsWith("the message on rec/sleeper/\u00FF for rec-sleeper: its topic"),
                        each -> assertThat(each).startsWith("the retained message on rec/state: its properties"));
        assertThat(report.items.stream()
                        .mapToInt(item -> item.messages().size())
                        .sum())
                .isEqualTo(MESSAGES - 3);
    }

    @Test
    void everyMessageIsImportedOmittedOrRejected() throws IOException, InterruptedException {
        Random random = new Random(1);
        for (int round = 0; round < 300; round++) {
            byte[] file = MosquittoFiles.recorded();
            for (String clientId : CLIENTS) {
                long expires = random.nextBoolean() ? 0 : NOW - 5 + random.nextInt(10);
                file = withExpiry(file, clientId, random.nextInt(3) - 1, expires);
            }
            String excluded = CLIENTS.get(random.nextInt(CLIENTS.size()));
            String bridge = CLIENTS.get(random.nextInt(CLIENTS.size()));
            convert(file, excluded::equals, bridge::equals);
        }
    }
}
