package io.covey.it;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Objects;
import org.openqa.selenium.JavascriptExecutor;

/** Runs axe-core's default accessibility rules. Unlike {@code AxeBuilder}, it loads the script only once per page load. */
public final class AxeCore {
    private static final String RUN = """
            return axe.run({resultTypes: ['violations']}).then(({violations}) => violations.flatMap(
                (rule) => rule.nodes.map((node) => `${rule.id} at ${node.target}: ${node.failureSummary}`)));
            """;

    private AxeCore() {}

    /** Returns one description for each element of the current page that violates a rule. */
    public static List<String> violations(JavascriptExecutor browser) throws IOException {
        if (Objects.equals(browser.executeScript("return typeof axe"), "undefined")) {
            try (InputStream script = Objects.requireNonNull(AxeCore.class.getResourceAsStream("/axe.min.js"))) {
                browser.executeScript(new String(script.readAllBytes(), StandardCharsets.UTF_8));
            }
        }
        List<?> found = (List<?>) Objects.requireNonNull(browser.executeScript(RUN));
        return found.stream().map(String::valueOf).toList();
    }
}
