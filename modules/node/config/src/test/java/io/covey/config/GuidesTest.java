package io.covey.config;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** The guides for operators of other brokers name keys that there are. */
class GuidesTest {
    private static final Path ROOT = Path.of("..", "..", "..");

    /** A key, perhaps with a value, or the end of one whose beginning is that of the key before it. */
    private static final Pattern KEY =
            Pattern.compile("`(?<key>\\.?[a-z][a-z-]*(?:\\.(?:[a-z-]+|<name>|NAME))*)(?:: [^`]*)?`");

    @ParameterizedTest
    @EnumSource(OtherBroker.class)
    void everyKeyInTheTableIsKnown(OtherBroker broker) throws IOException {
        List<String> keys = new ArrayList<>();
        for (String line : Files.readAllLines(ROOT.resolve(broker.guide()))) {
            String[] cells = line.split(" \\| ", -1);
            if (!line.startsWith("| ") || cells.length < 3) {
                continue;
            }
            Matcher found = KEY.matcher(cells[1]);
            String section = "";
            while (found.find()) {
                String written = found.group("key").replaceAll("<name>|NAME", "name");
                String key = written.startsWith(".") ? section + written : written;
                if (key.indexOf('.') > 0) {
                    keys.add(key);
                    section = key.substring(0, key.lastIndexOf('.'));
                }
            }
        }

        assertThat(keys).isNotEmpty().allMatch(GuidesTest::isKnown);
    }

    private static boolean isKnown(String key) {
        return Settings.find(key) != null
                || Settings.ALL.stream()
                        .anyMatch(setting -> setting.key().replace("*", "name").startsWith(key + "."));
    }
}
