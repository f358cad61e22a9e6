package io.covey.server.reload;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import io.covey.config.Configuration;
import io.covey.config.ConfigurationException;
import io.covey.config.ConfigurationLoader;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.slf4j.LoggerFactory;

class ReloadTest {
    private final Logger root = (Logger) LoggerFactory.getLogger(org.slf4j.Logger.ROOT_LOGGER_NAME);
    private final Level before = root.getLevel();

    @AfterEach
    void restoreLevel() {
        root.setLevel(before);
    }

    private static Configuration configuration(String... assignments) {
        return ConfigurationLoader.load(null, Map.of(), List.of(assignments));
    }

    /** Notes which configurations the node was told to use. */
    private static class Node implements Reload.Reloadable {
        final List<Configuration> bridges = new ArrayList<>();
        final List<Configuration> sinks = new ArrayList<>();
        final List<Configuration> rules = new ArrayList<>();
        final List<Configuration> limits = new ArrayList<>();

        @Override
        public void reloadUsers() {}

        @Override
        public void checkUsers() {}

        @Override
        public Runnable prepareValidations(Configuration now) {
            return () -> {};
        }

        @Override
        public void reconfigureBridges(Configuration now) {
            bridges.add(now);
        }

        @Override
        public Runnable prepareSinks(Configuration now) {
            return () -> sinks.add(now);
        }

        @Override
        public void changeRules(Configuration now) {
            if (now.text("access.rules").contains("mistake")) {
                throw new ConfigurationException("access.rules: 'mistake' is not allowed");
            }
            rules.add(now);
        }

        @Override
        public void changeLimits(Configuration now) {
            limits.add(now);
        }
    }

    private final Node node = new Node();

    @Test
    void sinksChangeOnlyIfTheWholeConfigurationIsValid() {
        Configuration valid = configuration("sinks.a.topics=a");
        Configuration invalid = configuration("access.rules=mistake");

        new Reload(changes -> valid, node, configuration()).run();
        new Reload(changes -> invalid, node, valid).run();

        assertThat(node.sinks).extracting(Configuration::describe).containsExactly(valid.describe());
    }

    @Test
    void theLimitsOfAnInvalidConfigurationNeverApply() {
        Configuration invalid = configuration("mqtt.queue.messages=1", "access.rules=mistake");

        new Reload(changes -> invalid, node, configuration()).run();

        assertThat(node.limits).extracting(Configuration::describe).doesNotContain(invalid.describe());
    }

    @Test
    void bridgesLimitsAndTheLevelOfTheLogFollowTheConfiguration() {
        Configuration now = configuration("log.level=warn", "bridges.plant.address=far", "mqtt.connections=7");

        new Reload(changes -> now, node, configuration()).run();

        assertThat(node.bridges).extracting(Configuration::describe).containsExactly(now.describe());
        assertThat(node.limits).extracting(Configuration::describe).containsExactly(now.describe());
        assertThat(root.getLevel()).isEqualTo(Level.WARN);
    }

    @Test
    void accessRulesFollowTheConfigurationWhereTheyChange() {
        Configuration same = configuration("access.rules=allow publish a");
        Configuration other = configuration("access.rules=allow publish b");
        List<Configuration> read = new ArrayList<>(List.of(same, other, other));
        Reload reload = new Reload(changes -> read.remove(0), node, same);

        reload.run();
        reload.run();
        reload.run();

        assertThat(node.rules).extracting(Configuration::describe).containsExactly(other.describe());
    }

    @Test
    void withAMistakeInABridgeNothingChanges() {
        Reload reload = new Reload(
                changes -> configuration("log.level=warn"),
                new Node() {
                    @Override
                    public void reconfigureBridges(Configuration now) {
                        throw new ConfigurationException("bridges.plant.topics: missing");
                    }
                },
                configuration("log.level=error"));

        reload.run();

        assertThat(root.getLevel()).isEqualTo(Level.ERROR);
    }

    private static Reload changing(Node node) {
        return new Reload(
                changes -> ConfigurationLoader.load(null, Map.of(), List.of("log.level=error"), changes),
                node,
                configuration("log.level=error"));
    }

    @Test
    void anOperatorsChangeStaysWhenTheFileIsReadAgain() {
        Reload reload = changing(node);

        reload.change(Map.of("log.level", "debug", "mqtt.connections", "9"));
        reload.run();

        assertThat(root.getLevel()).isEqualTo(Level.DEBUG);
        assertThat(reload.effective().text("mqtt.connections")).isEqualTo("9");
        assertThat(reload.effective().source("log.level")).isEqualTo("a change at run time");
    }

    @Test
    void keysAreHiddenWhileAnOverrideDiffersFromTheirConfiguredValue() {
        List<String> file = new ArrayList<>(List.of("access.rules=allow publish #"));
        Reload reload = new Reload(
                overrides -> ConfigurationLoader.load(null, Map.of(), file, overrides), node, configuration());

        reload.applyStored(Map.of("access.rules", "allow publish #", "mqtt.connections", "9"), Set.of());
        assertThat(reload.hiddenKeys()).isEmpty();

        file.set(0, "access.rules=deny publish secret/#");
        reload.reload();
        assertThat(reload.hiddenKeys()).containsExactly("access.rules");

        reload.applyStored(Map.of("mqtt.connections", "9"), Set.of());
        assertThat(reload.hiddenKeys()).isEmpty();
    }

    @Test
    void aMistakeChangesNothing() {
        Reload reload = changing(node);

        assertThatThrownBy(() -> reload.change(Map.of("log.level", "debug", "cluster.name", "x")))
                .hasMessageContaining("cluster.name: this key cannot be changed at runtime");
        assertThatThrownBy(() -> reload.change(Map.of("log.levl", "debug")))
                .hasMessageContaining("the nearest known key is 'log.level'");
        assertThatThrownBy(() -> reload.change(Map.of("log.level", "debug", "access.rules", "mistake")))
                .hasMessageContaining("'mistake' is not allowed");

        assertThat(root.getLevel()).isEqualTo(Level.ERROR);
        assertThat(reload.effective().text("log.level")).isEqualTo("error");
    }

    @Test
    void aReloadReturnsTheKeysThatNeedARestartAndAlwaysReadsTheAclFile() {
        Configuration now = configuration("access.file=acl", "node.name=new", "listeners.old.port=2");
        Reload reload = new Reload(changes -> now, node, configuration("access.file=acl", "listeners.old.port=1"));

        assertThat(reload.reload()).contains("node.name", "listeners.old.port").doesNotContain("access.file");
        assertThat(node.rules).containsExactly(reload.effective());
    }

    @Test
    void aReloadWithInvalidRulesFailsAndChangesNothing() {
        Reload reload = new Reload(
                changes -> configuration("log.level=warn", "access.rules=mistake"),
                node,
                configuration("log.level=error"));

        assertThatThrownBy(reload::reload).hasMessageContaining("'mistake' is not allowed");

        assertThat(root.getLevel()).isEqualTo(Level.ERROR);
        assertThat(reload.effective().text("access.rules")).isEmpty();
    }

    @Test
    void overridesOfARemovedBridgeAreIgnoredUnlessTheyAreBeingSet() {
        List<String> file = new ArrayList<>(List.of("bridges.old.address=old:1883", "bridges.old.topics=a out 1"));
        Reload reload = new Reload(
                overrides -> ConfigurationLoader.load(null, Map.of(), file, overrides),
                new Node(),
                ConfigurationLoader.load(null, Map.of(), file));
        reload.applyStored(
                Map.of(
                        "bridges.old.topics",
                        "b out 1",
                        "bridges.own.address",
                        "own:1883",
                        "bridges.own.topics",
                        "c out 1"),
                Set.of());
        assertThat(reload.effective().text("bridges.old.topics")).isEqualTo("b out 1");

        file.clear();
        reload.reload();

        assertThat(reload.effective().names("bridges")).containsExactly("own");

        // A requested key reaches the node's validation, which rejects a bridge without an address.
        reload.applyStored(Map.of("bridges.olf.topics", "b out 1"), Set.of("bridges.olf.topics"));
        assertThat(reload.effective().names("bridges")).containsExactly("olf");
    }
}
