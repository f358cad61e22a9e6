package io.covey.management.clients;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.tuple;

import io.covey.api.SessionsApi.SessionTemplate;
import io.covey.api.SessionsApi.SessionsImported;
import io.covey.broker.operator.PreparedSession;
import io.covey.management.clients.SessionFile.Line;
import io.covey.protocol.QoS;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@NullMarked
class SessionFileTest {
    private static final SessionTemplate DEFAULTS = new SessionTemplate(List.of("all"), null, 60L, null, null, null);

    private static SessionFile parse(String text) {
        return SessionFile.parse(text, DEFAULTS, false);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "007\nb",
                "\uFEFF007\r\n\r\n b \r\n\u001A",
                "# devices\r\"007\"\r\"b\"",
                "Client ID\n007\nb\nClient ID",
                "Devices of plant 2;;\n;;\nsite;device_id;qos\nx;=\"007\";\n;;\ny;\"b\";1,0",
                "\"note\"\t\"clientId\"\n\"a, b\"\t007\n\tb\n\tb"
            })
    void readsAFileHoweverItWasSaved(String text) {
        assertThat(parse(text).lines)
                .extracting(Line::session)
                .containsExactly(
                        new PreparedSession("007", List.of("all"), QoS.AT_LEAST_ONCE, 60L, ""),
                        new PreparedSession("b", List.of("all"), QoS.AT_LEAST_ONCE, 60L, ""));
    }

    @Test
    void cellsAddSubscriptionsAndReplaceTheOtherDefaults() {
        SessionFile file =
                parse("client_id,subscriptions,qos,expiry,user,tenant,site\na,\"x/#; y\nz\",2,2d,ann,acme,1\nb");

        assertThat(file.lines.get(0).session())
                .isEqualTo(new PreparedSession(
                        "$tenants/acme/a", List.of("all", "x/#", "y", "z"), QoS.EXACTLY_ONCE, 172_800L, "ann"));
        assertThat(file.lines).extracting(Line::number).containsExactly(2, 4);
        assertThat(file.warnings).containsExactly("ignored the columns 'site'");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "3.5E+14",
                ",x",
                "a\u200Bb",
                "```",
                "a,\"x,y\"",
                "a,x,0",
                "a,x,1,3.600",
                "a,x,1,1,no tenant",
                "a,x,1,1,t,extra"
            })
    void anInvalidLineIsRejectedAlone(String line) {
        assertThat(parse("client_id,filter,qos,expiry,tenant\n" + line + "\nvalid").lines)
                .extracting(Line::number, each -> each.problem().isEmpty())
                .containsExactly(tuple(2, false), tuple(3, true));
    }

    @Test
    void noLineOfAClientCountsIfTheyDiffer() {
        assertThat(parse("client_id,filter\na,x\nb,x\na,y").lines)
                .filteredOn(line -> line.problem().startsWith("lines 2 and 4 define this client differently"))
                .extracting(Line::number)
                .containsExactly(2, 4);
    }

    @Test
    void theResponseCountsAllRejectedLinesAndListsTheFirst() {
        SessionsImported result =
                PreparationRoutes.report(parse("a,x\n".repeat(PreparationRoutes.LISTED_MAX + 1)), List.of(), false);

        assertThat(result.rejected()).isEqualTo(PreparationRoutes.LISTED_MAX + 1);
        assertThat(result.lines()).hasSize(PreparationRoutes.LISTED_MAX);
        assertThat(result.lines().get(0).reason()).contains("add a header");
    }

    @Test
    void anUnusableFileIsRejectedAsAWhole() {
        assertThatThrownBy(() -> parse("\n# none")).hasMessage("the file has no client id");
        assertThatThrownBy(() -> parse("[\"a\"]")).hasMessageContaining("looks like JSON");
        assertThatThrownBy(() -> parse("client_id\n\"a")).hasMessageStartingWith("line 2: a quoted cell");
        assertThatThrownBy(() -> parse("a\n".repeat(SessionFile.SESSIONS_MAX + 1)))
                .hasMessageContaining("200000 sessions");
        assertThatThrownBy(() -> parse(",".repeat(2_000_001))).hasMessageContaining("2000000 cells");
        assertThatThrownBy(() -> SessionFile.parse("a", new SessionTemplate(null, null, null, null, null, null), false))
                .hasMessageStartingWith("no subscriptions are given");
    }

    @ParameterizedTest
    @ValueSource(strings = {"serial", "\"Serial No.\"", "S/N", "IMEI", "device_name", "序列号"})
    void aHeaderOfAnotherNameIsNoClientId(String header) {
        assertThat(parse("# plant 2\n" + header + "\nabc").lines)
                .extracting(line -> line.problem().contains("looks like a header"))
                .containsExactly(true, false);
        assertThat(parse("client_id\n" + header + "\nabc").lines).allMatch(line -> line.session() != null);
    }

    @Test
    void aFirstLineThatIsUnlikeTheOthersGetsAWarning() {
        assertThat(parse("Zähler\nm1\nm2").warnings).singleElement().asString().contains("'Zähler'");
        assertThat(parse("kitchen\nm1\ngarage").warnings).isEmpty();
    }

    @Test
    void whereClientsAuthenticateASessionNeedsAUserOrAnExplicitFirstUser() {
        String text = "client_id,user\na,ann\nb,\n";
        SessionTemplate firstUser = new SessionTemplate(List.of("all"), null, 60L, null, null, true);

        assertThat(SessionFile.parse(text, DEFAULTS, true).lines)
                .satisfiesExactly(
                        line -> assertThat(line.session()).isNotNull(),
                        line -> assertThat(line.toString()).contains("has no user", "--first-user"));
        assertThat(SessionFile.parse(text, firstUser, true).lines).allMatch(line -> line.session() != null);
    }
}
