package io.covey.server;

import ch.qos.logback.classic.Level;
import io.covey.auth.PasswordFile;
import io.covey.auth.PasswordFileException;
import io.covey.config.Configuration;
import io.covey.config.ConfigurationException;
import io.covey.management.RunningSettings;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Changes what a running node takes changes of: after SIGHUP, which {@code systemctl reload} and log rotation send, and by the management port. Other changes
 * in the configuration need a restart; a log line names them.
 */
final class Reload implements Runnable, RunningSettings {
    private static final Logger LOG = LoggerFactory.getLogger(Reload.class);
    private static final String LEVEL = "log.level";
    private static final String PASSWORD_FILE = "auth.password-file";
    private static final Set<String> RULES = Set.of("access.rules", "access.file");

    private final Function<Map<String, String>, Configuration> source;
    private final Target target;

    /** The access rules that are in force, and all else with which the node has started. */
    private final Map<String, String> started = new HashMap<>();

    /** What operators have changed by the management port. */
    private Map<String, String> changes = Map.of();

    private volatile Configuration inForce;

    /** The node whose settings change. */
    interface Target {
        /** Reads the users again. */
        void readUsersAgain();

        /** Uses the bridges of a configuration, or throws a {@link ConfigurationException}. */
        void follow(Configuration now);

        /** Uses the access rules of a configuration, or throws a {@link ConfigurationException}. */
        void changeRules(Configuration now);

        /** Uses the limits of a configuration for connections that begin from now on. */
        void changeLimits(Configuration now);
    }

    /**
     * @param source reads the configuration again, with these values stronger than all others
     * @param started the configuration with which the node has started
     */
    Reload(Function<Map<String, String>, Configuration> source, Target target, Configuration started) {
        this.source = source;
        this.target = target;
        this.inForce = started;
        started.keys().forEach(key -> this.started.put(key, started.text(key)));
        setLevel(started);
    }

    private static void setLevel(Configuration configuration) {
        ch.qos.logback.classic.Logger all =
                (ch.qos.logback.classic.Logger) LoggerFactory.getLogger(Logger.ROOT_LOGGER_NAME);
        all.setLevel(Level.toLevel(configuration.text(LEVEL)));
    }

    @Override
    public synchronized void run() {
        LOG.info("SIGHUP: users and what a running node takes changes of are read again");
        target.readUsersAgain();
        Configuration now;
        try {
            now = source.apply(changes);
            target.follow(now);
        } catch (ConfigurationException mistake) {
            LOG.warn("{}; the configuration read before stays in force", mistake.getMessage());
            return;
        }
        try {
            use(now);
        } catch (ConfigurationException mistake) {
            LOG.warn("{}; the access rules read before stay in force", mistake.getMessage());
        }
        List<String> later = now.keys().stream()
                .filter(key -> !Configuration.isChangeable(key) && isChanged(now, key))
                .toList();
        if (!later.isEmpty()) {
            LOG.warn("changed, in force after the next start: {}", String.join(", ", later));
        }
    }

    private boolean isChanged(Configuration now, String key) {
        return !Objects.equals(now.text(key), started.get(key));
    }

    /** Uses everything but the bridges. The access rules come last, since they alone may have a mistake. */
    private void use(Configuration now) {
        setLevel(now);
        target.changeLimits(now);
        inForce = now;
        if (RULES.stream().anyMatch(key -> isChanged(now, key))) {
            target.changeRules(now);
            RULES.forEach(key -> started.put(key, now.text(key)));
            if (RULES.stream().allMatch(key -> now.text(key).isEmpty())) {
                LOG.warn("the last configured ACL rule was removed; access.rules and access.file restrict no client");
            } else {
                LOG.info("the changed access rules are in force");
            }
        }
    }

    @Override
    public Configuration inForce() {
        return inForce;
    }

    @Override
    public synchronized void change(Map<String, String> values) {
        Map<String, String> all = new TreeMap<>(changes);
        all.putAll(values);
        Configuration now = source.apply(all);
        for (String key : values.keySet()) {
            if (!Configuration.isChangeable(key)) {
                throw new ConfigurationException(key + ": a running node takes no change of this key; write it into the"
                        + " configuration file and restart the node");
            }
        }
        Configuration before = inForce;
        target.follow(now);
        try {
            use(now);
        } catch (ConfigurationException mistake) {
            target.follow(before);
            use(before);
            throw mistake;
        }
        changes = all;
        LOG.info("changed until the next start: {}", String.join(", ", values.keySet()));
    }

    private Path passwordFile() {
        String path = inForce.text(PASSWORD_FILE);
        if (path.isEmpty()) {
            throw new ConfigurationException(
                    PASSWORD_FILE + " names no file, so this node has no users; `covey passwd FILE USER` makes one");
        }
        return Path.of(path);
    }

    @Override
    public List<String> users() {
        try {
            return PasswordFile.read(passwordFile()).names();
        } catch (PasswordFileException mistake) {
            throw new ConfigurationException(String.valueOf(mistake.getMessage()));
        }
    }

    @Override
    public String hash(String user, String password) {
        try {
            return Objects.requireNonNull(PasswordFile.empty()
                    .with(user, password.getBytes(StandardCharsets.UTF_8))
                    .hashOf(user));
        } catch (PasswordFileException mistake) {
            throw new ConfigurationException(String.valueOf(mistake.getMessage()));
        }
    }

    @Override
    public void setUser(String user, String hash) {
        changeUsers(users -> users.withHash(user, hash));
    }

    @Override
    public void deleteUser(String user) {
        if (!users().contains(user)) {
            throw new ConfigurationException("the password file has no user '" + user + "'");
        }
        changeUsers(users -> users.without(user));
    }

    private void changeUsers(PasswordFile.Change change) {
        try {
            PasswordFile.change(passwordFile(), change);
        } catch (PasswordFileException mistake) {
            throw new ConfigurationException(String.valueOf(mistake.getMessage()));
        }
        target.readUsersAgain();
    }
}
