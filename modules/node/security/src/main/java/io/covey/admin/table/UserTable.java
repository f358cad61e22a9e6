package io.covey.admin.table;

import io.covey.admin.table.CsvTable.Header;
import io.covey.config.ConfigurationException;
import io.covey.config.TextFile;
import io.covey.config.YamlToJson;
import io.vertx.core.json.DecodeException;
import io.vertx.core.json.Json;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;

/** Reads the rows of a CSV, JSON or YAML file with users. An error never quotes a cell, which may be a password. */
public final class UserTable {

    private static final Pattern SECTION = Pattern.compile("(users|roles):(\\s.*)?");
    private static final String USERS = "users";
    private static final String ROLES = "roles";

    public final List<Row> rows = new ArrayList<>();
    public final Set<String> ignoredColumns = new LinkedHashSet<>();

    /** The columns that the file has, even if their cells are empty. */
    public final Set<Column> present = EnumSet.noneOf(Column.class);

    /** The rules of each role, or null if the file has no section for roles. */
    public @Nullable Map<String, List<String>> roles;

    /** Whether the file has the sections users and roles. Each of its entries then describes a user completely. */
    public boolean isDocument;

    /** The columns and their names, without case, spaces and punctuation. */
    public enum Column {
        USER("userid", "user", "username", "用户名"),
        PASSWORD("password", "密码"),
        PASSWORD_HASH("passwordhash"),
        SALT("salt"),
        IS_SUPERUSER("issuperuser", "superuser"),
        ROLES("roles", "role"),
        RULES("rules", "rule"),
        ATTRIBUTES("attributes", "clientattrs"),
        NAMESPACE("namespace");

        @SuppressWarnings("ImmutableEnumChecker") // Set.of is immutable
        private final Set<String> names;

        Column(String... names) {
            this.names = Set.of(names);
        }

        static @Nullable Column named(String name) {
            String plain = CsvTable.plain(name);
            return Stream.of(values())
                    .filter(column -> column.names.contains(plain))
                    .findFirst()
                    .orElse(null);
        }
    }

    /** @param place the line or entry, for error messages */
    public record Row(String place, Map<Column, String> cells) {
        public String get(Column column) {
            return cells.getOrDefault(column, "");
        }
    }

    private UserTable() {}

    /** Returns null if the lines are neither JSON, YAML nor CSV with a header. */
    public static @Nullable UserTable read(List<String> lines) {
        UserTable table = new UserTable();
        String text = String.join("\n", lines);
        if (isJson(text)) {
            table.readJson(text);
            return table;
        }
        if (isYaml(lines)) {
            table.readJson(YamlToJson.document(text, true));
            return table;
        }
        Header header = CsvTable.header(lines, UserTable::isHeader);
        if (header.equals(Header.NONE)) {
            return null;
        }
        table.readCsv(new CsvTable(lines, header), header.cells());
        return table;
    }

    public static boolean isJson(String text) {
        return text.stripLeading().startsWith("[") || text.stripLeading().startsWith("{");
    }

    public static boolean isYaml(List<String> lines) {
        return lines.stream().anyMatch(SECTION.asMatchPredicate());
    }

    /** Returns whether these cells are the header of a file with users. */
    public static boolean isHeader(List<String> cells) {
        List<Column> columns =
                cells.stream().map(Column::named).filter(Objects::nonNull).toList();
        return columns.contains(Column.USER) && columns.size() > 1;
    }

    private void readCsv(CsvTable table, List<String> header) {
        List<@Nullable Column> columns = new ArrayList<>();
        header.forEach(name -> columns.add(Column.named(name)));
        for (CsvTable.Row line = table.next(); line != null; line = table.next()) {
            Row row = new Row("line " + line.number(), new EnumMap<>(Column.class));
            for (int i = 0; i < line.cells().size(); i++) {
                if (i < header.size()) {
                    put(row, columns.get(i), header.get(i), line.cells().get(i));
                } else if (!line.cells().get(i).isBlank()) {
                    throw new ConfigurationException(row.place
                            + ": more cells than the header; put a value that has the separator in double quotes");
                }
            }
            rows.add(row);
        }
    }

    private void put(Row row, @Nullable Column column, String name, String value) {
        if (column != null) {
            present.add(column);
        }
        if (column == null) {
            if (!value.isBlank()) {
                ignoredColumns.add("'" + name + "'");
            }
        } else if (row.cells.put(column, column == Column.PASSWORD ? value : TextFile.strip(value)) != null) {
            throw new ConfigurationException("the column '" + name + "' duplicates an earlier one; remove one of them");
        }
    }

    private void readJson(String text) {
        Object document;
        try {
            document = Json.decodeValue(text);
        } catch (DecodeException malformed) {
            throw new ConfigurationException("invalid JSON"
                    + (malformed.getCause() instanceof JacksonException cause && cause.getLocation() != null
                            ? " in line " + cause.getLocation().getLineNr()
                            : ""));
        }
        if (document instanceof JsonObject sections && Set.of(USERS, ROLES).containsAll(sections.fieldNames())) {
            isDocument = true;
            readRoles(sections);
            document = entriesOf(sections.getValue(USERS));
        }
        if (!(document instanceof JsonArray entries) || !entries.stream().allMatch(JsonObject.class::isInstance)) {
            throw new ConfigurationException(
                    "expected a JSON array of objects with user_id and password or password_hash, or only the"
                            + " sections users and roles; for an export of Covey, use `covey configuration --import`");
        }
        for (int i = 0; i < entries.size(); i++) {
            readEntry(entries.getJsonObject(i), new Row("entry " + (i + 1), new EnumMap<>(Column.class)));
        }
    }

    /** Returns the list of a document's users, which may also be written as a mapping from their names. */
    private static Object entriesOf(@Nullable Object users) {
        if (!(users instanceof JsonObject byName)) {
            return users == null ? new JsonArray() : users;
        }
        JsonArray entries = new JsonArray();
        for (String name : byName.fieldNames()) {
            Object fields = Objects.requireNonNullElse(byName.getValue(name), new JsonObject());
            entries.add(fields instanceof JsonObject user ? user.copy().put("name", name) : fields);
        }
        return entries;
    }

    private void readRoles(JsonObject sections) {
        if (!sections.containsKey(ROLES)) {
            return;
        }
        if (!(Objects.requireNonNullElse(sections.getValue(ROLES), new JsonObject()) instanceof JsonObject byName)) {
            throw new ConfigurationException("roles must map the name of each role to a list of rules");
        }
        Map<String, List<String>> read = new LinkedHashMap<>();
        for (String name : byName.fieldNames()) {
            Object rules = Objects.requireNonNullElse(byName.getValue(name), new JsonArray());
            read.put(name, rules instanceof String one ? List.of(one) : texts(rules, "the role '" + name + "'"));
        }
        roles = read;
    }

    private static List<String> texts(Object value, String subject) {
        if (!(value instanceof JsonArray list)
                || list.stream().anyMatch(item -> item == null || item instanceof Iterable)) {
            throw new ConfigurationException(subject + " must be a list of strings");
        }
        return list.stream().map(String::valueOf).toList();
    }

    private void readEntry(JsonObject entry, Row row) {
        for (String name : entry.fieldNames()) {
            Column column = isDocument && name.equals("name") ? Column.USER : Column.named(name);
            if (column == null && isDocument) { // a misspelled roles would leave the user unrestricted
                throw new ConfigurationException(row.place + ": unknown field '" + name
                        + "'; expected name, password, password_hash, roles, rules or attributes");
            }
            Object value = entry.getValue(name);
            if (value instanceof JsonArray && (column == Column.ROLES || column == Column.RULES)) {
                value = String.join("\n", texts(value, row.place + ": " + name));
            } else if (value instanceof JsonObject attributes && column == Column.ATTRIBUTES) {
                value = attributes.encode();
            } else if (column != null && (value instanceof Iterable || value instanceof Double)) {
                throw new ConfigurationException(row.place + ": " + name + " must be a string");
            }
            put(row, column, name, Objects.toString(value, ""));
        }
        rows.add(row);
    }
}
