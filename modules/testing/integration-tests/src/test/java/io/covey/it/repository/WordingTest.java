package io.covey.it.repository;

import static io.covey.it.repository.RepositoryFiles.ROOT;
import static java.util.Map.entry;
import static org.assertj.core.api.Assertions.assertThat;

import io.covey.it.BesideOthers;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/** Keeps paraphrases of technical terms out of the documentation and the main Java code. */
@BesideOthers
class WordingTest {
    private static final int README_WORDS_MAX = 1_300;

    /** Each paraphrase, and the term to use instead. */
    private static final Map<String, String> TERMS = Map.ofEntries(
            entry("(?<!failed-)log-ins?(?![.\\w-])", "authentication"),
            entry("(is|are|was|were) away", "offline"),
            entry("(gives?|gave) way", "is evicted"),
            entry("(goes|go|went) on(?! (a|an|the) )", "continues"),
            entry("anew", "again"),
            entry("whoever", "the caller"),
            entry("in force", "effective"),
            entry("in work", "in flight"),
            entry("on (its|their) way", "in flight"),
            entry("(stands?|stood) still|standstills?", "stalls"),
            entry("node by node", "rolling"),
            entry("upkeep", "maintenance"),
            entry("patience", "timeout"),
            entry("processor time", "CPU time"));

    /** Line breaks, with the comment markers that follow them, and the boundaries of camel-case words. */
    private static final Pattern WORD_BREAK = Pattern.compile("\n\\s*(\\*|//)?\\s*|(?<=[a-z])(?=[A-Z])");

    @Test
    void documentationAndMainCodeUseTheTechnicalTerms() throws IOException {
        List<String> found = new ArrayList<>();
        for (Path file : RepositoryFiles.all()) {
            if (RepositoryFiles.isMarkdown(file) || file.toString().endsWith(".java")) {
                paraphrases(Files.readString(file)).forEach(text -> found.add(ROOT.relativize(file) + ": " + text));
            }
        }
        assertThat(found).isEmpty();
    }

    @Test
    void aParaphraseIsFoundInANameAndAcrossLines() {
        assertThat(paraphrases("/** It gives\n * way. */ boolean isAway;"))
                .containsExactlyInAnyOrder("'gives way': write 'is evicted'", "'is Away': write 'offline'");
    }

    @Test
    void theReadmeIsShort() throws IOException {
        assertThat(Files.readString(ROOT.resolve("README.md")).split("\\s+"))
                .hasSizeLessThanOrEqualTo(README_WORDS_MAX);
    }

    private static List<String> paraphrases(String text) {
        String words = WORD_BREAK.matcher(text).replaceAll(" ");
        List<String> found = new ArrayList<>();
        TERMS.forEach((paraphrase, term) -> Pattern.compile("\\b(" + paraphrase + ")\\b", Pattern.CASE_INSENSITIVE)
                .matcher(words)
                .results()
                .forEach(match -> found.add("'" + match.group() + "': write '" + term + "'")));
        return found;
    }
}
