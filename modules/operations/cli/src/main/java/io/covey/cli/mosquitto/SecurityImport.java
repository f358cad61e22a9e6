package io.covey.cli.mosquitto;

import io.covey.config.ConfigurationException;
import io.covey.config.TextFile;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Translates Mosquitto's authentication and ACL options, for the whole broker or for one listener. */
final class SecurityImport {
    private static final Pattern PLUGIN = Pattern.compile("(?:.*[/\\\\\\s])?mosquitto_(\\w+)\\.\\w+");

    private final MosquittoFile source;
    private final ImportResult result;
    private final @Nullable Path outputDirectory;

    /** The converted dynamic security files, which several listeners may share. */
    private final Map<Path, Policy> converted = new HashMap<>();

    private final Map<MosquittoOption, Policy> ofPlugins = new HashMap<>();
    private final Map<Path, MosquittoOption> aclOptions = new HashMap<>();

    /** Who may connect, and which ACL applies. */
    record Policy(
            boolean anonymous,
            @Nullable Path passwordFile,
            @Nullable Path accessFile) {
        Policy withAnonymous(boolean allowed) {
            return new Policy(allowed, passwordFile, accessFile);
        }
    }

    SecurityImport(MosquittoFile source, ImportResult result, @Nullable Path outputDirectory) {
        this.source = source;
        this.result = result;
        this.outputDirectory = outputDirectory;
    }

    /** Removes the security options from a section, and returns their meaning. */
    Policy read(MosquittoSection section, boolean anonymousByDefault) {
        boolean anonymous =
                section.take("allow_anonymous").map(MosquittoOption::isTrue).orElse(anonymousByDefault);
        section.takeIfFalse("allow_zero_length_clientid")
                .ifPresent(option -> result.reject(option, "Covey would assign an id to a client that has none"));
        Optional<MosquittoOption> passwords = section.take("password_file");
        Optional<MosquittoOption> acl = section.take("acl_file");
        acl.ifPresent(option -> aclOptions.put(option.path(), option));
        Policy policy = new Policy(
                anonymous,
                passwords.map(MosquittoOption::path).orElse(null),
                acl.map(MosquittoOption::path).orElse(null));
        return withPlugins(policy, section.takeAll("plugin", "auth_plugin"));
    }

    /** Adds the files of plugins to a policy. */
    Policy withPlugins(Policy base, List<MosquittoOption> plugins) {
        Policy policy = base;
        for (MosquittoOption plugin : plugins) {
            Policy added = ofPlugins.computeIfAbsent(plugin, this::ofPlugin);
            policy = new Policy(
                    policy.anonymous(),
                    onlyOne(policy.passwordFile(), added.passwordFile(), plugin),
                    onlyOne(policy.accessFile(), added.accessFile(), plugin));
        }
        return policy;
    }

    private @Nullable Path onlyOne(@Nullable Path present, @Nullable Path added, MosquittoOption plugin) {
        if (present != null && added != null && !present.equals(added)) {
            result.reject(
                    plugin,
                    "cannot be combined with " + present
                            + ", because a listener has one password file and one ACL file");
        }
        return present == null ? added : present;
    }

    private Policy ofPlugin(MosquittoOption plugin) {
        Matcher library = PLUGIN.matcher(plugin.value());
        Policy none = new Policy(false, null, null);
        return switch (library.matches() ? library.group(1) : "") {
            case "dynamic_security" -> convert(optionOf(plugin, "config_file").path());
            case "password_file" ->
                new Policy(false, optionOf(plugin, "password_file").path(), null);
            case "acl_file" -> {
                MosquittoOption file = optionOf(plugin, "acl_file");
                aclOptions.put(file.path(), file);
                yield new Policy(false, null, file.path());
            }
            case "persist_sqlite" -> {
                result.warn(plugin, "the sessions and retained messages in its database are not imported");
                yield none;
            }
            default -> {
                result.reject(
                        plugin,
                        "Covey cannot load plugins, so its checks would be missing; see"
                                + " docs/guides/secure/auth-backends.md for SQL, HTTP and JWT");
                yield none;
            }
        };
    }

    private MosquittoOption optionOf(MosquittoOption plugin, String name) {
        return Objects.requireNonNull(source.plugins.get(plugin))
                .take("plugin_opt_" + name, "auth_opt_" + name)
                .orElseThrow(() -> plugin.invalid("plugin_opt_" + name + " after it"));
    }

    /** Checks the ACL file of a listener's complete policy. */
    void checkAcl(Policy policy) {
        MosquittoOption option = aclOptions.get(policy.accessFile());
        if (option != null) {
            checkAcl(option, policy.anonymous() && policy.passwordFile() == null);
        }
    }

    private void checkAcl(MosquittoOption option, boolean namesUnverified) {
        List<String> lines =
                MosquittoFile.lines(option.path()).stream().map(TextFile::strip).toList();
        if (lines.stream().noneMatch(line -> line.startsWith("topic") || line.startsWith("pattern"))) {
            result.reject(option, "the file has no rules, with which Mosquitto denies everything; add a rule");
        } else if (namesUnverified && lines.stream().anyMatch(line -> line.matches("user\\s.*|pattern.*%u.*"))) {
            result.warn(
                    option,
                    "rules for user names apply only to authenticated clients; without a password file,"
                            + " a client that has no certificate identity is anonymous");
        }
    }

    /** Translates a dynamic security file that was given instead of a mosquitto.conf. */
    void translateDynamicSecurity(Path file) {
        applyToNode(convert(file));
        protectManagementPort();
    }

    private Policy convert(Path file) {
        if (outputDirectory == null) {
            throw new ConfigurationException("the dynamic security file " + file + " becomes a password file and an"
                    + " ACL file; name a directory for them with --output-directory");
        }
        Policy policy = converted.get(file);
        if (policy == null) {
            String name = "dynamic-security" + (converted.isEmpty() ? "" : "-" + (converted.size() + 1));
            Path passwords = outputDirectory.toAbsolutePath().resolve(name + ".passwd");
            Path acl = outputDirectory.toAbsolutePath().resolve(name + ".acl");
            new DynamicSecurityImport(file, result).translate(passwords, acl);
            policy = new Policy(false, passwords, acl);
            converted.put(file, policy);
        }
        return policy;
    }

    void applyToNode(Policy policy) {
        apply(policy, "auth.", "access.file");
    }

    /** @param prefix the beginning of the listener's keys, with the final dot */
    void applyToListener(Policy policy, String prefix) {
        apply(policy, prefix, prefix + "access-file");
    }

    private void apply(Policy policy, String prefix, String accessKey) {
        result.set(prefix + "allow-anonymous", policy.anonymous());
        if (policy.passwordFile() != null) {
            result.set(prefix + "password-file", policy.passwordFile());
        }
        if (policy.accessFile() != null) {
            result.set(accessKey, policy.accessFile());
        }
    }

    /** Requires credentials on the management port, through which any local process could otherwise read and publish. */
    void protectManagementPort() {
        result.set("management.trust-local", false);
        result.warnings.add(
                "Mosquitto restricts its clients, so the management port needs credentials: run covey commands"
                        + " as the node's user or root, and sign in to the dashboard with `covey dashboard`");
    }
}
