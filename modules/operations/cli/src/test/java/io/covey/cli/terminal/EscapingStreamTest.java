package io.covey.cli.terminal;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.io.PrintWriter;
import java.util.List;
import java.util.stream.IntStream;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;

@NullMarked
class EscapingStreamTest {
    private final ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    private final PrintStream stream = new EscapingStream(new PrintStream(bytes, true, UTF_8));

    private static boolean isUnsafe(int character) {
        byte direction = Character.getDirectionality(character);
        boolean reorders = direction >= Character.DIRECTIONALITY_LEFT_TO_RIGHT_EMBEDDING
                || List.of(0x061C, 0x200E, 0x200F).contains(character);
        return reorders || (Character.isISOControl(character) && character != '\n' && character != '\t');
    }

    @Test
    void noWayOfPrintingPassesAControlCharacter() {
        StringBuilder all = new StringBuilder();
        IntStream.range(0, Character.MIN_SURROGATE).forEach(all::appendCodePoint);
        String text = all.toString();

        stream.print(text);
        stream.println(text);
        stream.println(all);
        stream.println(text.toCharArray());
        stream.printf("%s", text);
        stream.append(text).append('\033');
        PrintWriter writer = Terminal.escaping(new PrintWriter(stream, false, UTF_8));
        writer.printf("%s", text).println(text);
        stream.writeBytes(Terminal.printable(text).getBytes(UTF_8));

        String output = bytes.toString(UTF_8);
        assertThat(output.codePoints().filter(EscapingStreamTest::isUnsafe).distinct())
                .isEmpty();
        assertThat(output).contains("\\u009b", "\\u202e", "\t\n", "中");
    }
}
