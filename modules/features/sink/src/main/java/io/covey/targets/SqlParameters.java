package io.covey.targets;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.covey.protocol.Utf8;
import io.covey.rules.Template;
import io.covey.rules.value.JsonText;
import io.covey.rules.value.RuleException;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.sql.Connection;
import java.sql.ParameterMetaData;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.ResultSetMetaData;
import java.sql.SQLException;
import java.sql.Statement;
import java.sql.Types;
import java.time.ZoneOffset;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.StringJoiner;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.io.JsonStringEncoder;

/** Converts values to the types of the statement's parameters. It lasts for one transaction, because tables change. */
final class SqlParameters {

    private static final int MYSQL_TABLE_ACCESS_DENIED = 1142;

    /** The driver qualifies and quotes the name of a type outside the search path. */
    private static final Pattern QUALIFIED_ARRAY = Pattern.compile("^\".*\"\\.\"(_.*)\"$");

    private static final String BASE_TYPE = "WITH RECURSIVE chain AS ("
            + "SELECT typname, typbasetype FROM pg_type WHERE oid = to_regtype(?::text) UNION ALL "
            + "SELECT base.typname, base.typbasetype FROM pg_type base JOIN chain ON base.oid = chain.typbasetype"
            + ") SELECT typname FROM chain WHERE typbasetype = 0";

    private final SqlTargetSettings settings;
    private final Connection connection;
    private final boolean mysql;

    /** The lower-case name of each type, or the empty string if it is unknown. */
    private final String[] types;

    private final SqlSessionZone zone;

    /** Queries the types. In PostgreSQL, this also reveals an invalid constant, which would look like a record's error. */
    SqlParameters(SqlTargetSettings settings, Connection connection) throws SQLException {
        this.settings = settings;
        this.connection = connection;
        this.zone = new SqlSessionZone(connection);
        this.mysql = settings.dialect == SqlDialect.MYSQL;
        this.types = new String[settings.statement.parameters().size()];
        Arrays.fill(types, "");
        String table = settings.assigned.table();
        if (!mysql) {
            describeParameters();
        } else if (table != null) {
            describeColumns(table);
        }
    }

    private void describeParameters() throws SQLException {
        try (PreparedStatement statement = connection.prepareStatement(settings.statement.sql(1))) {
            ParameterMetaData described = statement.getParameterMetaData();
            for (int i = 0; i < types.length; i++) {
                String type = described.getParameterTypeName(i + 1);
                types[i] = described.getParameterType(i + 1) == Types.DISTINCT
                        ? baseTypeOf(type)
                        : QUALIFIED_ARRAY.matcher(type).replaceFirst("$1");
            }
        }
    }

    /** Returns the type on which a domain is based, also through other domains. */
    private String baseTypeOf(String domain) throws SQLException {
        try (PreparedStatement query = connection.prepareStatement(BASE_TYPE)) {
            // The driver quotes a name only together with its schema.
            query.setString(1, domain.startsWith("\"") ? domain : '"' + domain.replace("\"", "\"\"") + '"');
            try (ResultSet row = query.executeQuery()) {
                return row.next() ? row.getString(1) : domain;
            }
        }
    }

    private void describeColumns(String table) throws SQLException {
        Map<String, String> columns = new LinkedHashMap<>();
        try (Statement query = connection.createStatement()) {
            query.setQueryTimeout(settings.database.timeoutSeconds());
            try (ResultSet none = query.executeQuery("SELECT * FROM " + table + " LIMIT 0")) {
                ResultSetMetaData described = none.getMetaData();
                for (int i = 1; i <= described.getColumnCount(); i++) {
                    columns.put(described.getColumnLabel(i), described.getColumnTypeName(i));
                }
            } catch (SQLException failed) {
                if (failed.getErrorCode() != MYSQL_TABLE_ACCESS_DENIED) {
                    throw failed;
                }
                // This needs only the INSERT privilege, but is slower, and shows MariaDB's JSON as text.
                try (ResultSet shown = query.executeQuery("SHOW COLUMNS FROM " + table)) {
                    while (shown.next()) {
                        columns.put(shown.getString(1), shown.getString(2).replaceFirst("\\W.*", ""));
                    }
                }
            }
        }
        List<String> names = columns.keySet().stream()
                .map(name -> name.toLowerCase(Locale.ROOT))
                .toList();
        List<String> columnTypes = List.copyOf(columns.values());
        for (int i = 0; i < types.length; i++) {
            int column = settings.assigned.columnOf(i, names);
            types[i] = column < 0 ? "" : columnTypes.get(column).toLowerCase(Locale.ROOT);
        }
    }

    /** Returns a number that changes with the types. */
    int fingerprint() {
        return Arrays.hashCode(types);
    }

    /**
     * Returns the time zone that the session needs for a record, or null if its own will do. A TIMESTAMP is sent as a
     * local time, which does not identify an instant in the hour that repeats when daylight saving time ends.
     */
    @Nullable
    ZoneOffset fixedOffset(SinkRecord record) throws SQLException {
        return mysql ? offsetIfAmbiguous(record, "timestamp") : null;
    }

    /** Returns whether a DATETIME column cannot distinguish a time of the record from the one an hour earlier. */
    boolean hasAmbiguousDatetime(SinkRecord record) throws SQLException {
        return mysql && offsetIfAmbiguous(record, "datetime") != null;
    }

    private @Nullable ZoneOffset offsetIfAmbiguous(SinkRecord record, String type) throws SQLException {
        for (int i = 0; i < types.length; i++) {
            if (types[i].equals(type)
                    && valueOf(settings.statement.parameters().get(i), record) instanceof String text) {
                ZoneOffset offset = zone.offsetIfAmbiguous(text);
                if (offset != null) {
                    return offset;
                }
            }
        }
        return null;
    }

    /**
     * Returns what to bind to a parameter: null, String, Boolean, BigDecimal or byte[].
     *
     * @param fixedOffset the record's {@link #fixedOffset}
     * @throws UnwritableRecordException if the type cannot hold the value
     */
    @Nullable
    Object value(int index, SinkRecord record, @Nullable ZoneOffset fixedOffset) throws SQLException {
        TextTemplate parameter = settings.statement.parameters().get(index);
        Object value = valueOf(parameter, record);
        String type = types[index];
        if (value instanceof byte[] && holdsText(type) && isDecodedBytes(parameter, record)) {
            return textOf(Template.textOf(value), type);
        }
        if (value == null || mysql && (value instanceof byte[] || value instanceof Boolean && !type.equals("json"))) {
            return value;
        }
        if (type.equals("bytea")) {
            return TextTemplate.bytesOf(value);
        }
        if (value instanceof byte[]) {
            throw new UnwritableRecordException(
                    "parameter " + (index + 1) + " is not UTF-8, and its type is not bytea");
        }
        if (mysql && type.equals("bit")) {
            return bits(value, index);
        }
        if (value instanceof String text) {
            if (mysql && (type.equals("datetime") || type.equals("timestamp"))) {
                return zone.localTime(text, type.equals("timestamp") ? fixedOffset : null);
            }
            if (isJsonType(type) && isDocument(parameter, text)) {
                return text;
            }
        }
        return textOf(value, type);
    }

    private static @Nullable Object valueOf(TextTemplate parameter, SinkRecord record) {
        if (parameter.parts().size() == 1) {
            return record.value((Template.Placeholder) parameter.parts().get(0));
        }
        byte[] bytes = parameter.bytes(record);
        return Utf8.isWellFormed(bytes) ? new String(bytes, UTF_8) : bytes;
    }

    private boolean holdsText(String type) {
        return mysql ? type.endsWith("char") || type.endsWith("text") || type.equals("json") : !type.equals("bytea");
    }

    private static boolean isDecodedBytes(TextTemplate parameter, SinkRecord record) {
        return parameter.parts().size() == 1
                && ((Template.Placeholder) parameter.parts().get(0)).isDecodedBytes(record.row());
    }

    private static boolean isJsonType(String type) {
        return type.equals("json") || type.equals("jsonb");
    }

    /** Returns whether a string is meant as JSON text: the payload, a composed string, or an encoded object or array. */
    private static boolean isDocument(TextTemplate parameter, String text) {
        if (parameter.parts().size() > 1
                || ((Template.Placeholder) parameter.parts().get(0)).path().equals("payload")) {
            return true;
        }
        String start = text.stripLeading();
        return (start.startsWith("{") || start.startsWith("[")) && JsonTemplate.isJson(text);
    }

    private static String textOf(Object value, String type) {
        if (value instanceof String text) {
            if (isArrayType(type) && text.startsWith("[") && JsonTemplate.isJson(text)) {
                return textOf(new JsonText(text), type);
            }
            return isJsonType(type)
                    ? '"' + new String(JsonStringEncoder.getInstance().quoteAsCharArray(text)) + '"'
                    : text;
        }
        if (value instanceof JsonText json && json.isArray() && isArrayType(type)) {
            try {
                return arrayOf(json, type.substring(1));
            } catch (RuleException tooDeep) {
                throw new UnwritableRecordException("cannot read an array: " + tooDeep.getMessage());
            }
        }
        boolean needsInteger =
                !(value instanceof Long) && (type.equals("int2") || type.equals("int4") || type.equals("int8"));
        BigInteger whole = needsInteger ? TextTemplate.wholeNumber(value) : null;
        return Template.textOf(whole == null ? value : whole);
    }

    /** PostgreSQL names an array type after its element type, with a leading underscore. */
    private static boolean isArrayType(String type) {
        return type.startsWith("_");
    }

    private static String arrayOf(JsonText array, String elementType) {
        StringJoiner out = new StringJoiner(",", "{", "}");
        for (Object element : array.elements()) {
            if (element == null) {
                out.add("NULL");
            } else if (element instanceof JsonText nested && nested.isArray() && !isJsonType(elementType)) {
                out.add(arrayOf(nested, elementType));
            } else {
                out.add('"' + textOf(element, elementType).replace("\\", "\\\\").replace("\"", "\\\"") + '"');
            }
        }
        return out.toString();
    }

    /** A BIT column would store the character codes of a text. */
    private static BigDecimal bits(Object value, int index) {
        BigInteger whole = value instanceof String text && text.matches("\\d{1,20}")
                ? new BigInteger(text)
                : TextTemplate.wholeNumber(value);
        if (whole == null || whole.signum() < 0 || whole.bitLength() > Long.SIZE) {
            throw new UnwritableRecordException(
                    "parameter " + (index + 1) + " is not an unsigned integer, and its type is BIT");
        }
        return new BigDecimal(whole);
    }
}
