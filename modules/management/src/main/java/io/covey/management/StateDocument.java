package io.covey.management;

import io.covey.admin.Administration;
import io.covey.admin.Bans;
import io.covey.admin.StateImport;
import io.covey.admin.Users;
import io.covey.auth.PasswordFile;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.time.Duration;
import java.time.Instant;
import java.time.format.DateTimeParseException;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;

/**
 * Converts the cluster's administrative state to and from the JSON of an export. All methods must run in
 * {@link Administration#run}.
 */
final class StateDocument {
    private static final String SETTINGS = "settings";
    private static final String PASSWORD_FILE = "passwordFile";
    private static final String USERS = "users";
    private static final String ROLES = "roles";
    private static final String RULES = "rules";
    private static final String TOKENS = "tokens";
    private static final String NAME = "name";
    private static final String DELETED = "deleted";
    private static final String SHA256 = "sha256";
    private static final String CREATED_AT = "createdAt";
    private static final String UNTIL = "until";

    /** A validated import. The settings are validated only when a node applies them. */
    record Parsed(Map<String, String> settings, StateImport records) {}

    private StateDocument() {}

    static JsonObject export(Administration state) {
        Users users = state.users();
        JsonArray withRules = new JsonArray();
        PasswordFile none = PasswordFile.empty();
        for (String name : users.names(none)) {
            Users.Entry user = users.describe(name, none);
            if (user.isDeleted() || !user.rules().isEmpty() || !user.roles().isEmpty()) {
                withRules.add(new JsonObject()
                        .put(NAME, name)
                        .put(DELETED, user.isDeleted())
                        .put(ROLES, new JsonArray(user.roles()))
                        .put(RULES, new JsonArray(user.rules())));
            }
        }
        JsonObject roles = new JsonObject();
        users.roles().forEach((name, rules) -> roles.put(name, new JsonArray(rules)));
        List<JsonObject> tokens = state.tokens().byDigest().entrySet().stream()
                .map(token -> TokenRoutes.json(token.getValue()).put(SHA256, token.getKey()))
                .sorted(Comparator.comparing(token -> token.getString(NAME)))
                .toList();
        return new JsonObject()
                .put(
                        SETTINGS,
                        new JsonObject(
                                new TreeMap<String, Object>(state.overrides().stored())))
                .put(PASSWORD_FILE, users.exportAll())
                .put(USERS, withRules)
                .put(ROLES, roles)
                .mergeIn(BanRoutes.list(state.bans()))
                .put(TOKENS, new JsonArray(tokens));
    }

    /**
     * Validates a document, and stores nothing.
     *
     * @param file this node's password file
     * @param caller the author of the bans that name none
     */
    static Parsed parse(JsonObject document, Administration state, PasswordFile file, String caller) {
        StateImport records = state.newImport();
        JsonObject roles = object(document, ROLES);
        for (String role : roles.fieldNames()) {
            records.addRole(role, texts(roles, role));
        }
        List<StateImport.User> users = entries(document, USERS, List.of(NAME, DELETED, ROLES, RULES)).stream()
                .map(StateDocument::user)
                .toList();
        records.addUsers(MessageJson.text(document, PASSWORD_FILE, ""), users, file);
        for (JsonObject ban : entries(document, "bans", List.of("type", "value", "reason", "by", "at", UNTIL))) {
            addBan(records, ban, caller);
        }
        for (JsonObject token : entries(document, TOKENS, List.of(NAME, "role", CREATED_AT, SHA256))) {
            Instant createdAt = token.getValue(CREATED_AT) == null ? Instant.now() : time(token, CREATED_AT);
            records.addToken(TokenRoutes.parse(token, createdAt), MessageJson.text(token, SHA256, ""));
        }
        Map<String, String> settings = new TreeMap<>();
        object(document, SETTINGS).forEach(setting -> {
            Object value = setting.getValue();
            if (value == null || value instanceof JsonObject || value instanceof JsonArray) {
                throw new ApiException("the setting " + setting.getKey() + " must be a string, number or boolean");
            }
            settings.put(setting.getKey(), value.toString());
        });
        return new Parsed(settings, records);
    }

    private static StateImport.User user(JsonObject user) {
        if (!(Objects.requireNonNullElse(user.getValue(DELETED), false) instanceof Boolean isDeleted)) {
            throw new ApiException("deleted must be true or false, not " + user.getValue(DELETED));
        }
        return new StateImport.User(
                MessageJson.text(user, NAME, ""), isDeleted, texts(user, RULES), texts(user, ROLES));
    }

    /** Adds a ban, unless it has expired since the export. */
    private static void addBan(StateImport records, JsonObject ban, String caller) {
        Bans.Type type = BanRoutes.type(MessageJson.text(ban, "type", ""));
        boolean isPermanent = ban.getValue(UNTIL) == null;
        Instant now = Instant.now().truncatedTo(ChronoUnit.SECONDS);
        long seconds = isPermanent ? 0 : Duration.between(now, time(ban, UNTIL)).toSeconds();
        if (isPermanent || seconds > 0) {
            records.addBan(
                    type,
                    MessageJson.text(ban, "value", ""),
                    MessageJson.text(ban, "reason", ""),
                    MessageJson.text(ban, "by", caller),
                    Math.min(seconds, BanRoutes.SECONDS_MAX));
        }
    }

    private static Instant time(JsonObject json, String field) {
        String text = MessageJson.text(json, field, "");
        try {
            return Instant.parse(text);
        } catch (DateTimeParseException invalid) {
            throw new ApiException(field + " must be a time such as 2030-01-31T12:00:00Z, not '" + text + "'");
        }
    }

    private static List<String> texts(JsonObject json, String field) {
        return Objects.requireNonNullElse(AdminRequests.texts(json, field), List.of());
    }

    private static JsonObject object(JsonObject document, String field) {
        if (Objects.requireNonNullElse(document.getValue(field), new JsonObject()) instanceof JsonObject object) {
            return object;
        }
        throw new ApiException(field + " must be an object");
    }

    /** Returns a list of objects. Rejects unknown fields, because misspelled rules would leave a user unrestricted. */
    private static List<JsonObject> entries(JsonObject document, String field, List<String> known) {
        if (!(Objects.requireNonNullElse(document.getValue(field), new JsonArray()) instanceof JsonArray list)) {
            throw new ApiException(field + " must be a list of objects");
        }
        List<JsonObject> entries = new ArrayList<>();
        for (Object each : list) {
            if (!(each instanceof JsonObject entry) || !known.containsAll(entry.fieldNames())) {
                throw new ApiException("entry " + (entries.size() + 1) + " of " + field
                        + " must be an object with only the fields " + String.join(", ", known));
            }
            entries.add(entry);
        }
        return entries;
    }
}
