package io.covey.config;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/** The guides for operators of other brokers name keys that there are. */
class GuidesTest {
    private static final Path ROOT = Path.of("..", "..", "..");

    /** A key, perhaps with a value, or the end of one whose beginning is that of the key before it. */
    private static final Pattern KEY =
            Pattern.compile("`(?<key>\\.?[a-z][a-z-]*(?:\\.(?:[a-z-]+|<name>|NAME))*)(?:: [^`]*)?`");

    @Test
    void everyKeyInTheGuidesIsKnown() throws IOException {
        List<String> keys = new ArrayList<>();
        for (OtherBroker broker : OtherBroker.values()) {
            for (String line : Files.readAllLines(ROOT.resolve(broker.guide()))) {
                String[] cells = line.split(" \\| ", -1);
                if (!line.startsWith("| ")) {
                    // Outside a table, only a known section distinguishes a key from a file name.
                    keysIn(line).stream()
                            .filter(key -> isKnown(key.substring(0, key.indexOf('.'))))
                            .forEach(keys::add);
                } else if (cells.length >= 3) {
                    keys.addAll(keysIn(cells[1]));
                }
            }
        }

        assertThat(keys).isNotEmpty().allMatch(GuidesTest::isKnown);
    }

    private static List<String> keysIn(String text) {
        List<String> keys = new ArrayList<>();
        Matcher found = KEY.matcher(text);
        String section = "";
        while (found.find()) {
            String written = found.group("key").replaceAll("<name>|NAME", "name");
            String key = written.startsWith(".") ? section + written : written;
            if (key.indexOf('.') > 0) {
                keys.add(key);
                section = key.substring(0, key.lastIndexOf('.'));
            }
        }
        return keys;
    }

    private static boolean isKnown(String key) {
        return Settings.find(key) != null
                || Settings.ALL.stream()
                        .anyMatch(setting -> setting.key().replace("*", "name").startsWith(key + "."));
    }
}
