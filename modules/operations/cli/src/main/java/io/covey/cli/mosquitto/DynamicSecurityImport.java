package io.covey.cli.mosquitto;

import io.covey.config.ConfigurationException;
import io.vertx.core.json.DecodeException;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;

/** Converts the JSON file of Mosquitto's dynamic security plugin to a password file and an ACL file. */
final class DynamicSecurityImport {
    private final Path file;
    private final ImportResult result;
    private final Map<String, JsonObject> roles = new HashMap<>();
    private final Map<String, JsonObject> groups = new HashMap<>();

    /** The group references of each user, with their priorities. */
    private final Map<String, List<JsonObject>> memberships = new HashMap<>();

    private final StringBuilder passwords = new StringBuilder();
    private final StringBuilder acl = new StringBuilder("# Converted from Mosquitto's dynamic security.\n");

    DynamicSecurityImport(Path file, ImportResult result) {
        this.file = file;
        this.result = result;
    }

    /** Adds the two files to the result. */
    void translate(Path passwordFile, Path aclFile) {
        try {
            translate(new JsonObject(String.join("\n", MosquittoFile.lines(file))));
        } catch (DecodeException | ClassCastException invalid) { // its message may quote a password hash
            throw invalid("invalid JSON, or a field of the wrong type");
        }
        result.files.put(passwordFile, passwords.toString());
        result.files.put(aclFile, acl.toString());
        result.warnings.add(file + ": $CONTROL and mosquitto_ctrl do not work with Covey; use `covey users`");
        result.warnings.add(file + ": Covey rejects a subscription unless one rule lets the client both subscribe to"
                + " and receive its topics, and a denied topic stays denied whatever the priorities; check with"
                + " `covey access`");
    }

    private void translate(JsonObject json) {
        if (!json.containsKey("clients") && !json.containsKey("roles")) {
            throw invalid("it has neither clients nor roles");
        }
        objects(json, "roles").forEach(role -> roles.put(text(role, "rolename"), role));
        for (JsonObject group : objects(json, "groups")) {
            String name = text(group, "groupname");
            groups.put(name, group);
            objects(group, "clients")
                    .forEach(member -> memberships
                            .computeIfAbsent(text(member, "username"), user -> new ArrayList<>())
                            .add(member.copy().put("groupname", name)));
        }
        JsonObject defaults = json.getJsonObject("defaultACLAccess");
        DynamicSecurityRules rules =
                new DynamicSecurityRules(defaults == null ? new JsonObject() : defaults, file, result);
        objects(json, "clients").forEach(client -> addClient(client, rules));
        String anonymous = json.getString("anonymousGroup");
        acl.append("\n# Anonymous clients\n");
        rules.translate("", anonymous == null ? List.of() : rolesOf(find(groups, anonymous)))
                .forEach(rule -> acl.append(rule).append('\n'));
        acl.append("deny all\n");
    }

    private void addClient(JsonObject client, DynamicSecurityRules rules) {
        String user = text(client, "username");
        if (!user.matches("[^\\s#:\"\\p{Cntrl}]([^:\"\\p{Cntrl}]*[^\\s:\"\\p{Cntrl}])?")) {
            throw invalid("a user name is empty, starts with #, or has a colon, a quote or a control character");
        }
        if (Boolean.TRUE.equals(client.getBoolean("disabled")) || hash(client).isEmpty()) {
            result.warnings.add(
                    file + ": the user " + user + " is left out, because it is disabled or has no password");
            return;
        }
        String clientId = client.getString("clientid");
        if (clientId != null && !clientId.isEmpty()) {
            result.errors.add(file + ": the user " + user + " is bound to a client id, but Covey would accept any;"
                    + " remove its clientid from a copy of the file");
        }
        passwords.append(user).append(':').append(hash(client)).append('\n');
        List<JsonObject> granted = new ArrayList<>(rolesOf(client));
        List<JsonObject> references = new ArrayList<>(objects(client, "groups"));
        references.addAll(memberships.getOrDefault(user, List.of()));
        byPriority(references, "groupname", groups).forEach(group -> granted.addAll(rolesOf(group)));
        String condition = "user \"" + user + "\"";
        acl.append('\n');
        rules.translate(condition + " ", granted)
                .forEach(rule -> acl.append(rule).append('\n'));
        acl.append("deny ").append(condition).append('\n');
    }

    /** Returns the hash in the format of mosquitto_passwd, or the empty string. Mosquitto 2.1 stores it that way. */
    private String hash(JsonObject client) {
        if (client.getString("encoded_password") != null) {
            return text(client, "encoded_password");
        }
        return client.getString("password") == null
                ? ""
                : "$7$" + client.getInteger("iterations") + "$" + text(client, "salt") + "$" + text(client, "password");
    }

    private List<JsonObject> rolesOf(JsonObject owner) {
        return byPriority(objects(owner, "roles"), "rolename", roles);
    }

    /** Resolves references in the plugin's order: highest priority first, then by name. */
    private List<JsonObject> byPriority(List<JsonObject> references, String field, Map<String, JsonObject> named) {
        return references.stream()
                .sorted(Comparator.<JsonObject>comparingInt(reference -> priority(reference, -1))
                        .reversed()
                        .thenComparing(reference -> text(reference, field)))
                .map(reference -> text(reference, field))
                .distinct()
                .map(name -> find(named, name))
                .toList();
    }

    static int priority(JsonObject entry, int otherwise) {
        Integer priority = entry.getInteger("priority");
        return priority == null ? otherwise : priority;
    }

    private JsonObject find(Map<String, JsonObject> named, String name) {
        JsonObject found = named.get(name);
        if (found == null) {
            throw invalid("the role or group '" + name + "' is not defined");
        }
        return found;
    }

    static List<JsonObject> objects(JsonObject parent, String field) {
        JsonArray array = parent.getJsonArray(field);
        return array == null
                ? List.of()
                : IntStream.range(0, array.size())
                        .filter(i -> !array.hasNull(i))
                        .mapToObj(array::getJsonObject)
                        .toList();
    }

    private String text(JsonObject object, String field) {
        String text = object.getString(field);
        if (text == null || text.chars().anyMatch(Character::isISOControl)) {
            throw invalid("a field '" + field + "' is missing or has a control character");
        }
        return text;
    }

    private ConfigurationException invalid(String cause) {
        return new ConfigurationException(file + ": cannot import this dynamic security file: " + cause);
    }
}
