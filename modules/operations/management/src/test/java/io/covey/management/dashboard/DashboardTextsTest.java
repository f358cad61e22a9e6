package io.covey.management.dashboard;

import static org.assertj.core.api.Assertions.assertThat;

import io.covey.api.RestApi;
import io.covey.broker.waiting.PublishWait;
import io.covey.bucket.model.DropReason;
import io.covey.exclusion.Degradation;
import io.covey.management.cluster.MemoryRemedy;
import io.covey.management.diagnosis.DropFindings;
import io.covey.management.diagnosis.Finding;
import io.covey.observability.ClientMessage;
import io.covey.observability.ExternalCause;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** The dashboard's English and Chinese catalogues agree with each other, with its scripts and with the server. */
class DashboardTextsTest {
    private static final Path DIRECTORY = Path.of("src/main/resources/io/covey/management/dashboard");
    private static final Pattern USED = Pattern.compile("\\bt\\('([^']*)'");
    private static final Pattern ENTRY = Pattern.compile("(?m)^  '([\\w.*-]+)': '(.*)',$");
    private static final Pattern PLACE = Pattern.compile("\\{(\\w+)");

    /** The ids that scripts build from values in API responses. */
    private static final Pattern FROM_SERVER = Pattern.compile(
            "(sending|drop|step|explain|value|cause|remedy|dropCause|dropRemedy|memoryRemedy|publishWait|waitRemedy|audit)\\.\\w+");

    /** Words between tags that no call translates. */
    private static final Pattern BARE = Pattern.compile(">\\s*([A-Za-z][a-z]+(?: [a-z]+)*)[^<>`$(){}=;]*<");

    /** Names, which are the same in every language. */
    private static final Set<String> NAMES = Set.of("Covey", "Language");

    @Test
    void bothCataloguesHaveTheSameIdsAndPlaceholders() throws IOException {
        Map<String, String> english = catalogue("english.js");
        Map<String, String> chinese = catalogue("chinese.js");

        assertThat(chinese.keySet()).hasSameElementsAs(english.keySet());
        english.forEach((id, text) -> {
            assertThat(text).as(id).isNotBlank();
            assertThat(chinese.get(id)).as(id).isNotBlank();
            assertThat(places(chinese.getOrDefault(id, ""))).as(id).isEqualTo(places(text));
        });
    }

    @Test
    void everyIdInUseExistsAndNoneIsUnused() throws IOException {
        Set<String> used = new TreeSet<>();
        for (Path file : scripts()) {
            USED.matcher(Files.readString(file)).results().forEach(each -> used.add(each.group(1)));
        }

        assertThat(used).hasSizeGreaterThan(50);
        assertThat(catalogue("english.js").keySet())
                .filteredOn(id -> !FROM_SERVER.matcher(id).matches())
                .hasSameElementsAs(used);
    }

    @Test
    void everyConnectionMessageOfTheServerIsInTheCatalogue() throws IOException {
        Map<String, String> english = catalogue("english.js");
        for (ClientMessage message : ClientMessage.values()) {
            assertThat(english).containsEntry("cause." + id(message), message.cause());
            assertThat(english.getOrDefault("remedy." + id(message), "")).isEqualTo(message.remedy());
        }
        for (ExternalCause cause : ExternalCause.values()) {
            assertThat(english).containsKey("cause." + id(cause));
            assertThat(places(english.getOrDefault("cause." + id(cause), ""))).isEqualTo(places(cause.template()));
        }
    }

    @Test
    void everyFindingIsInTheCatalogue() throws IOException {
        Map<String, String> english = catalogue("english.js");
        Map<String, String> unfilled = new HashMap<>();
        english.values().forEach(text -> places(text).forEach(name -> unfilled.put(name, "{" + name + "}")));
        for (Finding finding : Finding.values()) {
            assertThat(english)
                    .containsEntry(
                            "explain." + id(finding), finding.step(unfilled).text());
            assertThat(english.getOrDefault("explain.advice_" + id(finding), ""))
                    .isEqualTo(finding.advice(unfilled).text());
        }
    }

    @ParameterizedTest
    @EnumSource
    void everyDropReasonHasItsOwnFinding(DropReason reason) throws IOException {
        DropFindings.Cause cause = DropFindings.causeOf(reason);

        assertThat(catalogue("english.js"))
                .containsEntry("dropCause." + id(reason), cause.why())
                .containsEntry("dropRemedy." + id(reason), cause.remedy());
        assertThat(DropReason.values())
                .filteredOn(other -> DropFindings.causeOf(other).why().equals(cause.why()))
                .containsExactly(reason);
    }

    @ParameterizedTest
    @EnumSource
    void everyPublishWaitIsInTheCatalogue(PublishWait wait) throws IOException {
        assertThat(catalogue("english.js"))
                .containsEntry("publishWait." + id(wait), wait.description())
                .containsEntry("waitRemedy." + id(wait), wait.remedy());
    }

    @ParameterizedTest
    @EnumSource
    void everyMemoryRemedyIsInTheCatalogue(MemoryRemedy remedy) throws IOException {
        assertThat(catalogue("english.js")).containsKey("memoryRemedy." + id(remedy));
    }

    @ParameterizedTest
    @EnumSource
    void everyDegradationIsInTheCatalogue(Degradation cause) throws IOException {
        assertThat(catalogue("english.js")).containsKey("cause.health_" + cause.label());
    }

    @Test
    void everyAuditedRouteHasASentence() throws IOException {
        List<String> audited = RestApi.endpoints().stream()
                .filter(route -> !route.method().equals("GET")
                        || route.documentation().requiresOperateRole()
                        || route.documentation().allowsSupportRole())
                .map(route -> "audit." + route.documentation().id())
                .toList();

        assertThat(catalogue("english.js").keySet())
                .filteredOn(id -> id.startsWith("audit."))
                .hasSameElementsAs(audited);
    }

    @Test
    void everyConfigurationKeyHasAChineseDescription() throws IOException {
        String reference = Files.readString(Path.of("../../../docs/reference/configuration.md"));
        List<String> keys = Pattern.compile("(?m)^\\| `([\\w.<>-]+)` \\|")
                .matcher(reference)
                .results()
                .map(each -> each.group(1).replace("<name>", "*"))
                .toList();

        assertThat(keys).hasSizeGreaterThan(200);
        assertThat(catalogue("chinese-settings.js").keySet()).hasSameElementsAs(keys);
    }

    @Test
    void noTextStandsInThePageUntranslated() throws IOException {
        for (Path file : scripts()) {
            assertThat(BARE.matcher(Files.readString(file)).results().map(each -> each.group(1)))
                    .as(file.toString())
                    .allMatch(NAMES::contains);
        }
    }

    private static Set<String> places(String text) {
        Set<String> places = new TreeSet<>();
        PLACE.matcher(text).results().forEach(each -> places.add(each.group(1)));
        return places;
    }

    private static String id(Enum<?> message) {
        return message.name().toLowerCase(Locale.ROOT);
    }

    /** Reads a catalogue. Fails on a duplicate id. */
    private static Map<String, String> catalogue(String file) throws IOException {
        return ENTRY.matcher(Files.readString(DIRECTORY.resolve("i18n").resolve(file)))
                .results()
                .collect(Collectors.toMap(
                        each -> each.group(1), each -> each.group(2).replace("\\'", "'")));
    }

    private static List<Path> scripts() throws IOException {
        Set<String> others = Set.of("english.js", "chinese.js", "chinese-settings.js", "htm.js");
        try (var files = Files.walk(DIRECTORY)) {
            return files.filter(file -> file.toString().endsWith(".js"))
                    .filter(file -> !others.contains(file.getFileName().toString()))
                    .toList();
        }
    }
}
