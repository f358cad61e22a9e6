package io.covey.admin;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.dataformat.csv.CsvFactory;
import com.fasterxml.jackson.dataformat.csv.CsvParser;
import com.fasterxml.jackson.dataformat.csv.CsvSchema;
import io.covey.config.ConfigurationException;
import io.covey.config.TextFile;
import io.vertx.core.json.DecodeException;
import io.vertx.core.json.Json;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Reads the rows of a CSV or JSON file with users. An error never quotes a cell, which may be a password. */
final class UserTable {
    /** How far the header is searched for, below titles and empty rows. */
    private static final int HEADER_LINE_MAX = 50;

    private static final CsvFactory CSV =
            CsvFactory.builder().enable(CsvParser.Feature.TRIM_SPACES).build();

    /** How spreadsheets keep the leading zeros of a cell. */
    private static final Pattern TEXT_FORMULA = Pattern.compile("^=\"(.*)\"$");

    private static final Pattern NOT_A_LETTER = Pattern.compile("[^\\p{L}\\p{N}]");

    final List<Row> rows = new ArrayList<>();
    final Set<String> ignoredColumns = new LinkedHashSet<>();

    /** The columns and their names, without case, spaces and punctuation. */
    enum Column {
        USER("userid", "user", "username", "用户名"),
        PASSWORD("password", "密码"),
        PASSWORD_HASH("passwordhash"),
        SALT("salt"),
        IS_SUPERUSER("issuperuser", "superuser"),
        ROLES("roles", "role"),
        RULES("rules", "rule");

        private final Pattern names;

        Column(String... names) {
            this.names = Pattern.compile(String.join("|", names), Pattern.CASE_INSENSITIVE);
        }

        static @Nullable Column named(String name) {
            String plain = NOT_A_LETTER.matcher(name).replaceAll("");
            return Stream.of(values())
                    .filter(column -> column.names.matcher(plain).matches())
                    .findFirst()
                    .orElse(null);
        }
    }

    /** @param place the line or entry, for error messages */
    record Row(String place, Map<Column, String> cells) {
        String get(Column column) {
            return cells.getOrDefault(column, "");
        }
    }

    private record CsvLine(int number, List<String> cells) {}

    private UserTable() {}

    /** Returns null if the lines are neither JSON nor CSV with a header. */
    static @Nullable UserTable read(List<String> lines) {
        UserTable table = new UserTable();
        String text = String.join("\n", lines);
        if (text.stripLeading().startsWith("[") || text.stripLeading().startsWith("{")) {
            table.readJson(text);
            return table;
        }
        for (int i = 0; i < Math.min(lines.size(), HEADER_LINE_MAX); i++) {
            for (char separator : new char[] {',', ';', '\t', '|'}) {
                if (isHeader(lines.get(i), separator)) {
                    table.readCsv(parse(String.join("\n", lines.subList(i, lines.size())), separator, i));
                    return table;
                }
            }
        }
        return null;
    }

    private static boolean isHeader(String line, char separator) {
        List<@Nullable Column> columns = columns(List.of(line.split(Pattern.quote(String.valueOf(separator)), -1)));
        return columns.contains(Column.USER)
                && columns.stream().filter(Objects::nonNull).count() > 1;
    }

    private static List<@Nullable Column> columns(List<String> names) {
        List<@Nullable Column> columns = new ArrayList<>();
        names.forEach(name -> columns.add(Column.named(name)));
        return columns;
    }

    private static List<CsvLine> parse(String text, char separator, int skippedLines) {
        List<CsvLine> lines = new ArrayList<>();
        int number = skippedLines + 1;
        try (CsvParser parser = CSV.createParser(text)) {
            parser.setSchema(CsvSchema.emptySchema().withColumnSeparator(separator));
            while (parser.nextToken() == JsonToken.START_ARRAY) {
                List<String> cells = new ArrayList<>();
                while (parser.nextToken() == JsonToken.VALUE_STRING) {
                    cells.add(TEXT_FORMULA.matcher(parser.getText()).replaceFirst("$1"));
                }
                lines.add(new CsvLine(number, cells));
                number += 1
                        + (int) String.join("", cells)
                                .chars()
                                .filter(c -> c == '\n')
                                .count();
            }
        } catch (IOException malformed) {
            throw new ConfigurationException(
                    "line " + number + ": a quoted cell is not closed, or has text after its closing quote");
        }
        return lines;
    }

    private void readCsv(List<CsvLine> lines) {
        List<String> header = lines.get(0).cells;
        List<@Nullable Column> columns = columns(header);
        for (CsvLine line : lines) {
            String joined = TextFile.strip(String.join("", line.cells));
            if (joined.isEmpty() || line.cells.equals(header) || line.cells.size() == 1 && joined.startsWith("#")) {
                continue;
            }
            Row row = new Row("line " + line.number, new EnumMap<>(Column.class));
            for (int i = 0; i < line.cells.size(); i++) {
                if (i < header.size()) {
                    put(row, columns.get(i), header.get(i), line.cells.get(i));
                } else if (!line.cells.get(i).isBlank()) {
                    throw new ConfigurationException(row.place
                            + ": more cells than the header; put a value that has the separator in double quotes");
                }
            }
            rows.add(row);
        }
    }

    private void put(Row row, @Nullable Column column, String name, String value) {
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
                    + (malformed.getCause() instanceof JsonProcessingException cause && cause.getLocation() != null
                            ? " in line " + cause.getLocation().getLineNr()
                            : ""));
        }
        if (!(document instanceof JsonArray entries) || !entries.stream().allMatch(JsonObject.class::isInstance)) {
            throw new ConfigurationException(
                    "expected a JSON array of objects with user_id and password or password_hash;"
                            + " for an export of Covey, use `covey configuration --import`");
        }
        for (int i = 0; i < entries.size(); i++) {
            Row row = new Row("entry " + (i + 1), new EnumMap<>(Column.class));
            JsonObject entry = entries.getJsonObject(i);
            for (String name : entry.fieldNames()) {
                Column column = Column.named(name);
                Object value = entry.getValue(name);
                if (value instanceof JsonArray list && (column == Column.ROLES || column == Column.RULES)) {
                    value = list.stream().map(String::valueOf).collect(Collectors.joining("\n"));
                } else if (column != null && (value instanceof Iterable || value instanceof Double)) {
                    throw new ConfigurationException(row.place + ": " + name + " must be a string");
                }
                put(row, column, name, Objects.toString(value, ""));
            }
            rows.add(row);
        }
    }
}
