package io.covey.management.admin;

import io.covey.admin.DeletionPolicy;
import io.covey.admin.Users;
import io.covey.auth.AuthenticatorChain;
import io.covey.auth.Tenancy;
import io.covey.auth.password.PasswordFile;
import io.covey.config.AccessKeys;
import io.covey.config.Configuration;
import io.covey.config.Key;
import io.covey.config.ListenerKeys;
import io.covey.config.TenantKeys;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** Knows the listeners that have their own password or ACL file, and warns where a change has no effect. */
final class AccessScope {
    private final AuthenticatorChain chain;
    private final Users users;

    AccessScope(AuthenticatorChain chain, Users users) {
        this.chain = chain;
        this.users = users;
    }

    private List<String> withPasswordFile() {
        return listenersWith(ListenerKeys.PASSWORD_FILE);
    }

    private List<String> withPlugins() {
        return listenersWith(ListenerKeys.AUTH_PLUGINS);
    }

    private List<String> listenersWith(Key<?> key) {
        Configuration configuration = chain.configuration();
        return configuration.listeners().stream()
                .map(Configuration.Listener::name)
                .filter(name -> !configuration.text(key.named(name)).isEmpty())
                .toList();
    }

    /** Returns the node-wide password file, followed by those of the listeners. */
    Stream<PasswordFile> files() {
        return Stream.concat(
                Stream.of(chain.passwordFile()), withPasswordFile().stream().map(chain::passwordFile));
    }

    boolean isInFile(String user) {
        return files().anyMatch(file -> file.has(user));
    }

    DeletionPolicy deletionPolicy(Predicate<String> isInFile, boolean awaitsCleanUp) {
        String attribute = chain.configuration().get(TenantKeys.ATTRIBUTE);
        return new DeletionPolicy(
                isInFile,
                hasExternalUsers(),
                attributes -> {
                    String tenant = Tenancy.tenantIn(attributes, attribute);
                    return tenant == null ? Map.of() : Map.of(attribute, tenant);
                },
                awaitsCleanUp);
    }

    /** Returns the first password file that has the user, or else the node-wide one. */
    PasswordFile fileOf(String user) {
        return files().filter(file -> file.has(user)).findFirst().orElseGet(chain::passwordFile);
    }

    /** Returns the warnings for new passwords of these users. */
    List<String> ofPasswords(List<String> names) {
        List<String> recreated = names.stream().filter(users::isRecreated).toList();
        if (recreated.isEmpty() || withPasswordFile().isEmpty()) {
            return ofIgnoredPasswords(withPasswordFile());
        }
        List<String> warnings =
                new ArrayList<>(ofIgnoredPasswords(recreated.size() < names.size() ? withPasswordFile() : List.of()));
        for (String listener : withPasswordFile()) {
            warnings.add("the listener '" + listener + "' ignores stored passwords, and still refuses the deleted user "
                    + subject(recreated)
                    + "; to allow it there, set a new password in "
                    + chain.configuration().get(ListenerKeys.PASSWORD_FILE.named(listener))
                    + " with `covey passwd`, run `covey users reset`, and add the user again");
        }
        return warnings;
    }

    /** Warns that a stored password shadows the later methods, which may have refused or restricted these users. */
    List<String> ofFirstPasswords(List<String> names) {
        List<String> shadowed = chain.methodsAfterStoredUsers();
        List<String> affected =
                names.stream().filter(name -> !chain.passwordFile().has(name)).toList();
        return shadowed.isEmpty() || affected.isEmpty()
                ? List.of()
                : List.of(
                        "the stored password decides about " + subject(affected) + ", and these authentication methods"
                                + " are no longer asked: " + String.join(", ", shadowed)
                                + "; their refusals, ACL rules and attributes do not apply, so clients may gain access");
    }

    private static String subject(List<String> names) {
        return "'" + names.get(0) + "'" + (names.size() > 1 ? " and " + (names.size() - 1) + " more" : "");
    }

    /** Returns whether a user can authenticate without a stored password or a password file. */
    boolean hasExternalUsers() {
        return chain.hasExternalUsers() || !withPlugins().isEmpty();
    }

    private List<String> ofIgnoredPasswords(List<String> listenersWithFile) {
        Stream<String> ofFiles = listenersWithFile.stream()
                .map(name -> "the listener '" + name + "' ignores stored passwords, and still accepts those in "
                        + chain.configuration().get(ListenerKeys.PASSWORD_FILE.named(name))
                        + "; change that file with `covey passwd`");
        return Stream.concat(
                        ofFiles,
                        withPlugins().stream()
                                .map(name -> "the listener '" + name
                                        + "' ignores stored passwords, because it has auth-plugins"))
                .toList();
    }

    List<String> ofRules() {
        return listenersWith(ListenerKeys.ACCESS_FILE).stream()
                .map(name -> "the listener '" + name + "' ignores these rules, and uses only those in "
                        + chain.configuration().get(ListenerKeys.ACCESS_FILE.named(name)))
                .toList();
    }

    List<String> ofUserRules() {
        List<String> warnings = new ArrayList<>(ofRules());
        if (!chain.configuration().get(AccessKeys.HTTP_URL).isEmpty()) {
            warnings.add("access.http.url is not asked about a user who has rules or roles and authenticates with a"
                    + " password of Covey, so its clients may gain access");
        }
        return warnings;
    }

    List<String> ofImport(List<String> names) {
        List<Users.Entry> entries = names.stream()
                .map(name -> users.describe(name, chain.passwordFile()))
                .toList();
        List<String> warnings = new ArrayList<>();
        if (entries.stream().anyMatch(Users.Entry::hasPassword)) {
            warnings.addAll(ofPasswords(names));
        }
        if (entries.stream()
                .anyMatch(user -> !user.rules().isEmpty() || !user.roles().isEmpty())) {
            warnings.addAll(ofUserRules());
        }
        warnings.addAll(ofMissingRules(entries));
        return warnings;
    }

    /** Warns about users who cannot connect, because no rule applies to them. */
    List<String> ofMissingRules(List<Users.Entry> entries) {
        List<String> names = entries.stream()
                .filter(user ->
                        user.exists() && user.rules().isEmpty() && user.roles().isEmpty())
                .map(Users.Entry::name)
                .toList();
        return names.isEmpty() || !chain.access().refusesWithoutRules()
                ? List.of()
                : List.of("no role or rule applies to " + subject(names)
                        + ", whose clients are therefore refused; run `covey users change USER --role ROLE`");
    }

    /** Returns the warnings about a user that is about to be deleted. */
    List<String> ofDeletion(Users.Entry deleted) {
        String user = deleted.name();
        List<String> warnings = new ArrayList<>();
        boolean hadOnlyPassword = !deleted.isStored()
                || (deleted.hasPassword()
                        && deleted.rules().isEmpty()
                        && deleted.roles().isEmpty());
        if (hasExternalUsers() && hadOnlyPassword && !isInFile(user)) {
            warnings.add("'" + user + "' can still connect if another authentication method knows it, such as a"
                    + " certificate or a JWT; `covey ban user` prevents that");
        }
        if (chain.admitsAnonymous()) {
            warnings.add("the clients of '" + user + "' can still connect anonymously; see auth.allow-anonymous");
        }
        return warnings;
    }
}
