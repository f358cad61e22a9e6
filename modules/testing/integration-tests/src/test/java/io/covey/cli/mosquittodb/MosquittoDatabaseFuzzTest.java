package io.covey.cli.mosquittodb;

import static org.assertj.core.api.Assertions.assertThat;

import io.covey.api.migration.MigrationApi.MigrationItem;
import io.covey.it.migration.MosquittoFiles;
import io.covey.protocol.topic.TopicFilters;
import io.covey.testkit.Fuzz;
import java.io.IOException;
import java.io.InputStream;
import java.lang.foreign.MemorySegment;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;

@NullMarked
class MosquittoDatabaseFuzzTest {
    /** Converts a file whole, and checks that an accepted one yields only what a node can store. */
    private static boolean takes(byte[] file) throws InterruptedException {
        MosquittoDatabase database;
        try {
            database = new MosquittoDatabase(MemorySegment.ofArray(file));
        } catch (DamagedDatabaseException rejected) {
            assertThat(rejected.getMessage()).isNotBlank();
            return false;
        }
        List<Long> numbers = new ArrayList<>();
        new ItemConverter(
                        database,
                        clientId -> false,
                        clientId -> false,
                        ItemConverter.Owners.LAST_USER,
                        0,
                        new ItemConverter.Target() {
                            @Override
                            public void add(MigrationItem item, long bytes) {
                                numbers.add(item.number());
                                assertThat(item.messages())
                                        .allMatch(message ->
                                                TopicFilters.isValidName(message.topic()) && message.qos() <= 2);
                            }

                            @Override
                            public void omit(String what, long count) {
                                assertThat(count).isNotNegative();
                            }

                            @Override
                            public void reject(String subject, String reason, Map<DataKind, Integer> lost) {
                                assertThat(reason).isNotBlank();
                            }
                        })
                .convert();
        assertThat(numbers).isSorted().doesNotHaveDuplicates();
        return true;
    }

    @Test
    void mutatedFilesAreConvertedOrRejectedWhole() throws IOException {
        byte[] recorded = MosquittoFiles.recorded();
        new Fuzz(
                        List.of(
                                recorded,
                                MosquittoFiles.asVersion5(recorded),
                                MosquittoFiles.asOldVersion(recorded, 3, 4),
                                MosquittoFiles.asOldVersion(recorded, 4, 8)),
                        List.of("\0", "\0\0\0\1", "#", "$share/g/", "$SYS/", "local."),
                        64 << 10,
                        16 << 20)
                .run(MosquittoDatabaseFuzzTest::takes);
    }

    @Test
    void theMemoryThatMosquittoSavesAsAnAnonymousClientsNameIsNoUser() throws IOException {
        try (InputStream in = MosquittoFiles.class.getResourceAsStream("mosquitto-2.0.11-mixed-users.db")) {
            MosquittoDatabase database = new MosquittoDatabase(MemorySegment.ofArray(in.readAllBytes()));

            // The client c was anonymous too, but its record is exactly that of a client of the user bob.
            assertThat(database.sessions())
                    .map(session ->
                            session.client().clientId() + ":" + session.client().user())
                    .containsExactly("a:bob", "b:", "c:bob", "d:", "e:bob", "f:alice", "g:", "h:carol");
        }
    }

    @Test
    void everyChangedByteIsConvertedOrRejectedAndOnlyACutBetweenChunksGoesUnnoticed() throws Exception {
        byte[] recorded = MosquittoFiles.recorded();
        Set<Integer> chunkEnds = new HashSet<>();
        for (int end = 23; end < recorded.length; chunkEnds.add(end)) {
            end += 8 + ByteBuffer.wrap(recorded).getInt(end + 4);
        }
        for (int i = 0; i < recorded.length; i++) {
            assertThat(takes(Arrays.copyOf(recorded, i))).as("cut at %d", i).isEqualTo(chunkEnds.contains(i));
            for (int mask : new int[] {0x01, 0x80, 0xFF}) {
                byte[] changed = recorded.clone();
                changed[i] ^= (byte) mask;
                takes(changed);
            }
        }
    }
}
