package io.covey.bucket.command;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.covey.bucket.batch.Batch;
import io.covey.bucket.batch.BatchCodec;
import io.covey.bucket.batch.BatchResult;
import io.covey.bucket.batch.RouteDelta;
import io.covey.bucket.model.UnknownFormatException;
import io.covey.protocol.ByteReader;
import io.covey.protocol.ByteWriter;
import io.covey.protocol.Message;
import io.covey.routing.ShardAddress;
import java.io.IOException;
import java.io.InputStream;
import java.util.Collection;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;

/**
 * Pins the bytes of every command and result, and how a batch treats them. Logs and snapshots of released versions
 * contain these bytes, so add lines to the two resources, and never change one.
 */
@NullMarked
class GoldenBytesTest {
    private static final HexFormat HEX = HexFormat.of();

    /** What surrounds the only command of a batch, or the only result. Both start with the codec's version. */
    private static final String BATCH_HEAD = "03" + "000000000000000100" + "0101" + "01";

    private static final String RESULT_HEAD = "03" + "01";
    private static final String RESULT_TAIL = "000000";

    private final Map<String, Command> commands = new CommandSamples("v").byName;
    private final Map<String, Result> results = new ResultSamples("v").byName;

    @Test
    void commandsHaveTheirRecordedBytes() throws IOException {
        assertThat(commands.entrySet())
                .map(sample -> sample.getKey() + " " + traits(sample.getValue()) + " " + hex(sample.getValue()))
                .containsExactlyInAnyOrderElementsOf(recorded("commands.txt"));
    }

    @Test
    void resultsHaveTheirRecordedBytes() throws IOException {
        assertThat(results.entrySet())
                .map(sample -> sample.getKey() + " " + cached(sample.getValue()) + " " + hex(sample.getValue()))
                .containsExactlyInAnyOrderElementsOf(recorded("results.txt"));
    }

    @Test
    void everySampleIsReadAsItWasWritten() {
        commands.forEach((name, command) -> assertThat(readCommand(BATCH_HEAD + hex(command)))
                .as(name)
                .hasSameClassAs(command)
                .usingRecursiveComparison()
                .isEqualTo(command));
        results.forEach((name, result) -> assertThat(readResult(RESULT_HEAD + hex(result)))
                .as(name)
                .hasSameClassAs(result)
                .usingRecursiveComparison()
                .isEqualTo(result));
    }

    @Test
    void everyTagHasASample() {
        assertTags(commands.values().stream().map(GoldenBytesTest::hex).toList(), CommandType::ofTag);
        assertTags(results.values().stream().map(GoldenBytesTest::hex).toList(), ResultType::ofTag);
        assertThat(commands.values()).map(Command::type).containsOnly(CommandType.values());
        assertThat(results.values()).map(Result::type).containsOnly(ResultType.values());
    }

    @Test
    void everyKindOfQueryUpdateAndEffectHasASample() {
        for (Class<?> query : RankedQuery.class.getPermittedSubclasses()) {
            assertThat(commands).containsKey("MaintenanceCommand.Rank/" + query.getSimpleName());
        }
        for (Class<?> effect : OutboxEffect.class.getPermittedSubclasses()) {
            assertThat(results).containsKey("Result.TickResult/" + effect.getSimpleName());
        }
        assertThat(commands.values().stream()
                        .filter(GroupCommand.Update.class::isInstance)
                        .<Class<?>>map(
                                each -> ((GroupCommand.Update) each).update().getClass()))
                .containsOnly(GroupUpdate.class.getPermittedSubclasses());
    }

    /** The memory accounts count a payload once per node only if the commands list it. */
    @Test
    void commandsListTheirLargePayloads() {
        new CommandSamples("x".repeat(Message.LARGE_PAYLOAD_BYTES)).byName.forEach((name, command) -> {
            int messages = hex(command).length() / 2 / Message.LARGE_PAYLOAD_BYTES;
            boolean isPublished = !(command instanceof Command.OpenSession || command instanceof EventCommand);
            assertThat(batchOf(command).largePayloads()).as(name).hasSize(isPublished ? messages : 0);
        });
    }

    @Test
    void earlierVersionsOfTheCodecAreRead() {
        String open = "03" + "0163" + "000000000000000201" + "00" + "3c" + "0a" + "00";
        for (String version : List.of("01", "02")) {
            assertThat(readCommand(version + BATCH_HEAD.substring(2) + open))
                    .isEqualTo(new Command.OpenSession(
                            "c", new ShardAddress(2, 1), false, 60, 10, null, Command.OpenSession.IMMEDIATE));
        }
        String predecessor = "01" + "000000000000000201" + "04";
        assertThat(readResult("01" + "01" + "04" + "050601" + predecessor + "00" + "07" + "000000"))
                .isEqualTo(new Result.SessionOpened(
                        5,
                        6,
                        true,
                        List.of(new Result.SupersededConnection(new ShardAddress(2, 1), 4)),
                        List.of(),
                        7,
                        List.of(),
                        List.of()));
    }

    private static void assertTags(Collection<String> samples, IntFunction<?> typeOfTag) {
        assertThat(samples)
                .map(hex -> HexFormat.fromHexDigits(hex, 0, 2))
                .hasSameElementsAs(IntStream.range(0, 256)
                        .filter(tag -> isKnown(tag, typeOfTag))
                        .boxed()
                        .toList());
    }

    private static boolean isKnown(int tag, IntFunction<?> typeOfTag) {
        try {
            return typeOfTag.apply(tag) != null;
        } catch (UnknownFormatException unknown) {
            return false;
        }
    }

    private static String traits(Command command) {
        Batch batch = batchOf(command);
        boolean logged = batch.forLog().commands().contains(command);
        return batch.formatMin() + " " + (batch.hasAppend() ? "append" : logged ? "logged" : "query");
    }

    private static String cached(Result result) {
        Result cached = resultOf(result).forRetryCache().results().get(0);
        return cached.equals(result) ? "cached" : "as-" + hex(cached);
    }

    private static Batch batchOf(Command command) {
        return new Batch(new ShardAddress(1, 0), 1, 1, List.of(command));
    }

    private static BatchResult resultOf(Result result) {
        return new BatchResult(List.of(result), new RouteDelta(0, false, List.of(), List.of()), List.of());
    }

    private static String hex(Command command) {
        ByteWriter out = new ByteWriter(16);
        BatchCodec.write(batchOf(command), out);
        return between(BATCH_HEAD, out, "");
    }

    private static String hex(Result result) {
        ByteWriter out = new ByteWriter(16);
        BatchCodec.write(resultOf(result), out);
        return between(RESULT_HEAD, out, RESULT_TAIL);
    }

    private static String between(String head, ByteWriter out, String tail) {
        String hex = HEX.formatHex(out.toByteArray());
        assertThat(hex).startsWith(head).endsWith(tail);
        return hex.substring(head.length(), hex.length() - tail.length());
    }

    private static Command readCommand(String hex) {
        ByteReader in = new ByteReader(HEX.parseHex(hex));
        Batch batch = BatchCodec.readBatch(in);
        assertThat(in.remaining()).isZero();
        return batch.commands().get(0);
    }

    private static Result readResult(String hex) {
        ByteReader in = new ByteReader(HEX.parseHex(hex + RESULT_TAIL));
        BatchResult result = BatchCodec.readResult(in);
        assertThat(in.remaining()).isZero();
        return result.results().get(0);
    }

    private static List<String> recorded(String name) throws IOException {
        try (InputStream in = Objects.requireNonNull(GoldenBytesTest.class.getResourceAsStream(name))) {
            return new String(in.readAllBytes(), UTF_8)
                    .lines()
                    .filter(line -> !line.startsWith("#"))
                    .toList();
        }
    }
}
