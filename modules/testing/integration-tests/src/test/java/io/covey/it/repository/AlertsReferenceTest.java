package io.covey.it.repository;

import static io.covey.it.repository.RepositoryFiles.ROOT;
import static org.assertj.core.api.Assertions.assertThat;

import io.covey.it.BesideOthers;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** docs/reference/alerts.md agrees with the alert rules. {@code -Dcovey.write.reference=true} regenerates it. */
@Tag("smoke")
@BesideOthers
class AlertsReferenceTest {

    private static final Pattern LABEL = Pattern.compile("\\{\\{[^}]*\\$labels\\.(\\w+)[^}]*}}");
    private static final Pattern VALUE = Pattern.compile("\\{\\{.*?}}");
    private static final String HEADER = """
            # Alerts

            <!-- Generated from deploy/prometheus/rules/covey.yml by AlertsReferenceTest. Do not edit. -->

            [Monitoring](../guides/operate/monitoring.md#alerts-and-grafana) shows how to load these rules. Words in capitals
            stand for labels, and N for the measured value.

            | Alert | Severity | Meaning | Details |
            |---|---|---|---|
            """;

    @Test
    void theReferenceListsEveryRule() throws IOException {
        Path page = ROOT.resolve("docs/reference/alerts.md");
        String[] rules = Files.readString(ROOT.resolve("deploy/prometheus/rules/covey.yml"))
                .split("- (?=alert: )", -1);
        StringBuilder expected = new StringBuilder(HEADER);
        for (int i = 1; i < rules.length; i++) {
            String rule = rules[i];
            expected.append("| `%s` | %s | %s | %s |"
                    .formatted(
                            field(rule, "alert"),
                            field(rule, "severity"),
                            field(rule, "summary"),
                            field(rule, "description")));
            expected.append('\n');
        }
        if (Boolean.getBoolean("covey.write.reference")) {
            Files.writeString(page, expected);
        }

        assertThat(page).hasContent(expected.toString());
    }

    private static String field(String rule, String name) {
        Matcher line = Pattern.compile("(?m)^ *" + name + ": \"?(.*?)\"?$").matcher(rule);
        assertThat(line.find()).as("%s in %s", name, rule).isTrue();
        String named =
                LABEL.matcher(line.group(1)).replaceAll(label -> label.group(1).toUpperCase(Locale.ROOT));
        return VALUE.matcher(named).replaceAll("N");
    }
}
