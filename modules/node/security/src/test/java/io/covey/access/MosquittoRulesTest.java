package io.covey.access;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.covey.config.ConfigurationException;
import io.covey.protocol.QoS;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Files that Mosquitto reads as its acl_file mean the same here. */
class MosquittoRulesTest {
    /** Much like the example that comes with Mosquitto. */
    private static final String EXAMPLE = """
            # This affects access control for clients with no username.
            topic read $SYS/#

            # This only affects clients with username "roger".
            user roger
            topic foo/bar

            # This affects all clients.
            pattern write $SYS/broker/connection/%c/state
            pattern readwrite own/%u/#
            """;

    private static ClientRules rules(@Nullable String user, String clientId, String file) {
        return new Rules(AccessRules.rulesOf(file.lines().toList(), "acl"))
                .of(new ClientIdentity(clientId, user, "10.0.0.1", Map.of()));
    }

    private static String access(ClientRules rules, String topic) {
        boolean reads = rules.allow(topic, Operation.RECEIVE);
        boolean writes = rules.allow(topic, Operation.publish(QoS.AT_LEAST_ONCE, true));
        return reads && writes ? "readwrite" : reads ? "read" : writes ? "write" : "none";
    }

    private static boolean subscribe(ClientRules rules, String filter) {
        return rules.decideSubscribe(filter, QoS.EXACTLY_ONCE, false).allowed();
    }

    @Test
    void theExampleOfMosquittoWorks() {
        ClientRules anonymous = rules(null, "c", EXAMPLE);
        ClientRules roger = rules("roger", "c", EXAMPLE);

        assertThat(access(anonymous, "$SYS/broker/uptime")).isEqualTo("read");
        assertThat(access(anonymous, "foo/bar")).isEqualTo("none");
        assertThat(access(roger, "$SYS/broker/uptime")).isEqualTo("none");
        assertThat(access(roger, "foo/bar")).isEqualTo("readwrite");
        assertThat(access(roger, "own/roger/x")).isEqualTo("readwrite");
        assertThat(access(roger, "own/ann/x")).isEqualTo("none");
    }

    @Test
    void whatIsDeniedComesFirstWhereverItStands() {
        ClientRules ann = rules("ann", "c", "user ann\ntopic readwrite a/#\ntopic deny a/secret/#\nuser bob\ntopic b");

        assertThat(access(ann, "a/b")).isEqualTo("readwrite");
        assertThat(access(ann, "a/secret/b")).isEqualTo("none");
        assertThat(access(ann, "b")).isEqualTo("none");
    }

    @Test
    void aDeniedPatternDoesNotTakeWhatATopicLineGives() {
        ClientRules ann = rules("ann", "c", "pattern deny a/%u\npattern readwrite a/#\nuser ann\ntopic read a/ann");

        assertThat(access(ann, "a/ann")).isEqualTo("read");
        assertThat(access(ann, "a/bob")).isEqualTo("readwrite");
    }

    @ParameterizedTest
    @CsvSource({
        "topic read my topic, my topic, read",
        "topic  readwrite   a/b , a/b, readwrite",
        "topic read, read, readwrite",
        "'  topic write a', a, write",
        "topic\twrite\ta, a, write",
        "pattern read all/#, all/x, read",
        "topic #, $SYS/x, none",
        "topic read +/x, $SYS/x, none",
        "topic readwrite %c, %c, readwrite",
    })
    void linesMeanWhatTheyMeanToMosquitto(String line, String topic, String access) {
        assertThat(access(rules(null, "c", line), topic)).isEqualTo(access);
    }

    /** Mosquitto grants each SUBSCRIBE and filters what it sends. Here one that could bring nothing is refused. */
    @Test
    void aSubscriptionIsGrantedWhereAnyTopicOfItMayBeRead() {
        ClientRules ann =
                rules("ann", "c", "user ann\ntopic read a/b\ntopic deny x/#\ntopic write w\npattern read in/%c");

        assertThat(List.of("#", "a/#", "+/b", "a/b", "in/#", "in/c")).allMatch(filter -> subscribe(ann, filter));
        assertThat(List.of("x/#", "w", "b", "in/d", "$SYS/#", "a/b/c")).noneMatch(filter -> subscribe(ann, filter));
        assertThat(ann.decideSubscribe("a/+", QoS.AT_MOST_ONCE, true).allowed())
                .as("a member of a group needs all of it")
                .isFalse();
        assertThat(ann.decideSubscribe("a/b", QoS.AT_MOST_ONCE, true).allowed()).isTrue();
    }

    /** VerneMQ applies the lines before the first user to all clients. Who brings such a file finds out what to change. */
    @Test
    void aUserIsToldOfALineForClientsWithoutAUserName() {
        String file = "topic read news/#\nuser ann\ntopic own\n";
        ClientRules ann = rules("ann", "c", file);

        assertThat(ann.decide("news/a", Operation.RECEIVE).allowed()).isFalse();
        assertThat(ann.decide("news/a", Operation.RECEIVE).rule())
                .extracting(Rule::describe)
                .asString()
                .startsWith(
                        "acl line 1: topic read news/# (a 'topic' line before the first 'user' applies only to anonymous clients");
        assertThat(ann.decide("news/a", Operation.publish(QoS.AT_MOST_ONCE, false))
                        .rule())
                .isNull();
        assertThat(access(ann, "own")).isEqualTo("readwrite");
        assertThat(access(rules(null, "c", file), "news/a")).isEqualTo("read");
        assertThat(access(rules("ann", "c", file.replace("topic read", "pattern read")), "news/a"))
                .isEqualTo("read");
    }

    /** Mosquitto gives such clients nothing by patterns, not even by those without placeholders. */
    @ParameterizedTest
    @ValueSource(strings = {"+", "a#"})
    void patternsGiveNothingToNamesWithWildcards(String name) {
        String file = "user " + name + "\ntopic read t\npattern read p\npattern read %u/x";

        assertThat(access(rules(name, "c", file), "t")).isEqualTo("read");
        assertThat(access(rules(name, "c", file), "p")).isEqualTo("none");
        assertThat(access(rules("ann", name, file), "p")).isEqualTo("none");
        assertThat(access(rules("ann", "c", file), "p")).isEqualTo("read");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "topic",
                "pattern",
                "user",
                "topic rw a",
                "topic readonly a",
                "topic read a/#/b",
                "topic read a/b # with a comment",
                "topic read a#",
                "pattern read %m/%u/#"
            })
    void aMistakeIsToldWithItsLine(String line) {
        assertThatThrownBy(() -> AccessRules.rulesOf(List.of("# rules", "user ann", line), "/etc/acl"))
                .isInstanceOf(ConfigurationException.class)
                .hasMessageStartingWith("/etc/acl line 3: '" + line + "' is not allowed; expected ");
    }
}
