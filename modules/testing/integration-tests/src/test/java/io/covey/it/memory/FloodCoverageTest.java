package io.covey.it.memory;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Derives from the code where messages wait outside the buckets, which account for everything themselves. */
@NullMarked
@Tag("memory")
class FloodCoverageTest {
    private static final Pattern MAIN = Pattern.compile(
            ".*/modules/(core/(broker|connection)|features/[^/]+|node/wire|operations/management)/src/main/.*\\.java");
    private static final Pattern FIELD = Pattern.compile(
            "(?m)^ {4}(private|final) [^(=;{]*(Deque|List|Map|Set|Queue)<[^=;(]*\\b"
                    + "(\\w*Message|Delivery|QueueEntry|Publication|\\w*Packet|Publish|SourceRecord|QueuedRow|Command|ByteBuf)[>,][^(;=]*[;=]");

    /** The classes without a {@link Flood}, by what bounds them. */
    private static final Map<String, String> BOUNDED = Map.of(
            "a fixed number per node",
            "SystemTopics PublishDeduplicator",
            "a few packets per connection, until its handshake times out",
            "EarlyPackets HandshakeGate",
            "the outboxes, one page of events per partition, or the batch of a sink",
            "InternalPublisher",
            "the in-flight window, without payloads",
            "TrackedDeliveries",
            "the session's messages in flight, which its bucket accounts for",
            "WithheldDeliveries",
            "one chunk of a RetainedSearch, while its command is in a lane",
            "SubscribeFlow",
            "the queue of the transient session",
            "QueuedGroupMessages",
            "the window of each bridge or replay",
            "IncomingRelay OutgoingRelay GroupReplay",
            "SourceBuffer, which KafkaSourceTest fills",
            "PartitionWorker");

    @Test
    void everyCollectionOfMessagesHasAFloodOrABound() throws IOException {
        Set<String> holders = new TreeSet<>();
        try (Stream<Path> files = Files.walk(Path.of(System.getProperty("covey.root"), "modules"))) {
            for (Path file : files.filter(each -> MAIN.matcher(each.toString()).matches())
                    .toList()) {
                if (FIELD.matcher(Files.readString(file)).find()) {
                    holders.add(file.getFileName().toString().replace(".java", ""));
                }
            }
        }
        assertThat(holders).contains("WaitingMessages", "PartitionWorker");

        Stream.of(Flood.values()).forEach(flood -> flood.holders().forEach(holders::remove));
        BOUNDED.values().forEach(names -> List.of(names.split(" ", -1)).forEach(holders::remove));
        assertThat(holders)
                .as("charge these to the NodeAccount and add a Flood, or state their bound")
                .isEmpty();
    }
}
