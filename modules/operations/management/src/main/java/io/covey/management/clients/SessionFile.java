package io.covey.management.clients;

import io.covey.admin.table.CsvTable;
import io.covey.admin.table.CsvTable.Header;
import io.covey.admin.table.ImportText;
import io.covey.api.SessionsApi.SessionTemplate;
import io.covey.broker.operator.PreparedSession;
import io.covey.config.ConfigurationException;
import io.covey.config.TextFile;
import io.covey.management.http.ApiException;
import io.covey.management.query.TenantParameter;
import io.covey.protocol.QoS;
import java.util.AbstractList;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Reads the sessions of a file: one client id per line, or CSV with a header. An invalid line affects no other client. */
final class SessionFile {
    static final int SESSIONS_MAX = 200_000;

    /** Bounds the memory for a file of empty lines or cells. */
    private static final int SEPARATORS_MAX = 10 * SESSIONS_MAX;

    /** How many lines the first one is compared with, to detect an unknown header. */
    private static final int COMPARED_LINES = 20;

    private static final String SEPARATORS = CsvTable.SEPARATORS;
    private static final Pattern OTHER_ID_COLUMN = Pattern.compile(
            "(device|client|thing|meter|asset)?(serial(number|no|nr)?|sn|id|identifier|name|uuid|imei|iccid|vin"
                    + "|mac(address)?|(dev)?eui)s?|devices|clients|seriennummer|序列号|设备(id|编号|名称)");
    private static final Pattern INVISIBLE = Pattern.compile("(?! )[\\p{C}\\p{Z}]");
    private static final Pattern ROUNDED_NUMBER = Pattern.compile("\\d([.,]\\d+)?E\\+\\d+");
    private static final Pattern QOS = Pattern.compile("([12])(?:[.,]0+)?");
    private static final Pattern EXPIRY = Pattern.compile("(\\d{1,10})(?:[.,]00?)? ?([smhd]?)");
    private static final Pattern FILTER_SEPARATOR = Pattern.compile("[;\n]");
    private static final Pattern NOT_IN_PLAIN_ID = Pattern.compile("[ ,;]");

    final List<Line> lines = new ArrayList<>();
    final Set<String> warnings = new LinkedHashSet<>();

    private final SessionTemplate defaults;
    private final boolean needsUser;

    /**
     * A line with a client id.
     *
     * @param session null if the line is invalid
     * @param problem why the line is invalid, or the empty string
     */
    record Line(int number, String clientId, @Nullable PreparedSession session, String problem) {}

    /** The columns and their names, without case, spaces and punctuation. */
    private enum Column {
        CLIENT_ID(ImportText.CLIENT_ID),
        SUBSCRIPTIONS("subscriptions?|(topic)?filters?|topics?"),
        QOS("qos"),
        EXPIRY("(session)?expiry(interval|seconds)?"),
        USER("user|username"),
        TENANT("tenant");

        private final String names;

        Column(String names) {
            this.names = names;
        }

        static @Nullable Column named(String name) {
            return Stream.of(values())
                    .filter(column -> CsvTable.plain(name).matches(column.names))
                    .findFirst()
                    .orElse(null);
        }
    }

    private SessionFile(SessionTemplate defaults, boolean needsUser) {
        this.needsUser = needsUser;
        this.defaults = defaults;
    }

    /** Parses a file, which may take a second. Throws {@link ApiException} if it is unusable as a whole. */
    static SessionFile parse(String text, SessionTemplate defaults, boolean needsUser) {
        if (text.chars()
                        .filter(c -> c == '\n' || c == '\r' || SEPARATORS.indexOf(c) >= 0)
                        .count()
                > SEPARATORS_MAX) {
            throw new ApiException("the file has more than " + SEPARATORS_MAX + " cells; split it, or remove columns");
        }
        if (defaults.subscriptions() != null && defaults.subscriptions().size() > PreparedSession.FILTERS_MAX) {
            throw new ApiException("at most " + PreparedSession.FILTERS_MAX + " subscriptions are allowed");
        }
        String start = TextFile.strip(text);
        if (start.startsWith("[") || start.startsWith("{\"")) {
            throw new ApiException("the file looks like JSON; expected one client id per line, or CSV");
        }
        SessionFile file = new SessionFile(defaults, needsUser);
        try {
            file.read(ImportText.lines(text));
        } catch (ConfigurationException malformed) {
            throw new ApiException(ImportText.explain(malformed, text) + "; no session was created");
        }
        if (file.lines.isEmpty()) {
            throw new ApiException("the file has no client id");
        }
        file.resolveDuplicates();
        return file;
    }

    /**
     * Returns the request for one client, without checking more than its user.
     *
     * @param needsUser whether a session without a user must be requested explicitly [ownership]
     */
    static PreparedSession session(String clientId, SessionTemplate template, boolean needsUser) {
        if (needsUser
                && Objects.requireNonNullElse(template.user(), "").isEmpty()
                && !Boolean.TRUE.equals(template.firstUser())) {
            throw new ApiException(
                    "the session has no user, so any user could take its messages; name one, such as with"
                            + " --user '${clientid}', or accept that with --first-user (firstUser)");
        }
        return new PreparedSession(
                TenantParameter.clientId(TenantParameter.namespace(template.tenant()), clientId),
                Objects.requireNonNullElse(template.subscriptions(), List.of()),
                QoS.of(Objects.requireNonNullElse(template.qos(), 1)),
                template.expirySeconds(),
                Objects.requireNonNullElse(template.user(), ""));
    }

    private void read(List<String> text) {
        Header header = CsvTable.header(text, ImportText::isSessionHeader);
        if (!header.equals(Header.NONE)) {
            if (text.subList(0, header.number() - 1).stream()
                    .anyMatch(line -> !isBlank(line) && !line.startsWith("#"))) {
                warnings.add("ignored the text above the header in line " + header.number());
            }
            readTable(new CsvTable(text, header), header.cells());
            return;
        }
        requireSubscriptions();
        for (int i = 0; i < text.size(); i++) {
            readPlain(i + 1, TextFile.strip(text.get(i)));
        }
        if (lines.size() > 1) {
            checkForHeader(lines.get(0));
        }
    }

    /** Rejects the first line of a list if it is the title of a column, and warns if it may be one. */
    private void checkForHeader(Line first) {
        if (OTHER_ID_COLUMN.matcher(CsvTable.plain(first.clientId)).matches()) {
            lines.set(
                    0,
                    new Line(
                            first.number,
                            first.clientId,
                            null,
                            "the line looks like a header; rename it to client_id, or put that header above it"));
        } else if (first.session != null
                && !hasDigit(first)
                && lines.stream().skip(1).limit(COMPARED_LINES).allMatch(SessionFile::hasDigit)) {
            warnings.add("line " + first.number + " is read as the client id '" + first.clientId
                    + "'; if it is a header, rename it to client_id, and delete that session");
        }
    }

    private static boolean hasDigit(Line line) {
        return line.clientId.chars().anyMatch(Character::isDigit);
    }

    private static boolean isBlank(String line) {
        return TextFile.strip(line).chars().allMatch(c -> SEPARATORS.indexOf(c) >= 0);
    }

    private void requireSubscriptions() {
        if (defaults.subscriptions() == null || defaults.subscriptions().isEmpty()) {
            throw new ApiException("no subscriptions are given; give them for all lines, or in a CSV file with the"
                    + " header client_id,subscriptions");
        }
    }

    private void readPlain(int number, String text) {
        if (isBlank(text) || text.startsWith("#")) {
            return;
        }
        String clientId = text.length() > 2 && text.startsWith("\"") && text.endsWith("\"")
                ? text.substring(1, text.length() - 1)
                : text;
        if (NOT_IN_PLAIN_ID.matcher(clientId).find() || clientId.contains("\t") || clientId.contains("\"")) {
            add(new Line(
                    number,
                    clientId,
                    null,
                    "expected only a client id; for more columns, or an id with spaces or"
                            + " separators, add a header such as client_id,subscriptions"));
        } else {
            add(line(number, Map.of(Column.CLIENT_ID, clientId)));
        }
    }

    private void readTable(CsvTable table, List<String> header) {
        Map<Column, Integer> columns = columns(header);
        if (!columns.containsKey(Column.SUBSCRIPTIONS)) {
            requireSubscriptions();
        }
        for (CsvTable.Row row = table.next(); row != null; row = table.next()) {
            List<String> cells = row.cells().stream().map(TextFile::strip).toList();
            if (cells.get(0).startsWith("#")) {
                continue;
            }
            Map<Column, String> values = new EnumMap<>(Column.class);
            columns.forEach((column, index) -> values.put(column, index < cells.size() ? cells.get(index) : ""));
            if (cells.stream().skip(header.size()).allMatch(String::isEmpty)) {
                add(line(row.number(), values));
            } else {
                add(new Line(
                        row.number(),
                        values.getOrDefault(Column.CLIENT_ID, ""),
                        null,
                        "more cells than the header; put a value that has the separator in double quotes"));
            }
        }
    }

    private Map<Column, Integer> columns(List<String> header) {
        Map<Column, Integer> columns = new EnumMap<>(Column.class);
        List<String> ignored = new ArrayList<>();
        for (int i = 0; i < header.size(); i++) {
            Column column = Column.named(header.get(i));
            if (column == null && !header.get(i).isBlank()) {
                ignored.add("'" + header.get(i) + "'");
            } else if (column != null && columns.put(column, i) != null) {
                throw new ApiException(
                        "the column '" + header.get(i) + "' duplicates an earlier one; remove one of them");
            }
        }
        if (!ignored.isEmpty()) {
            warnings.add("ignored the columns " + String.join(", ", ignored));
        }
        return columns;
    }

    private void add(Line line) {
        if (lines.size() == SESSIONS_MAX) {
            throw new ApiException("the file has more than " + SESSIONS_MAX + " sessions; split it");
        }
        lines.add(line);
    }

    private Line line(int number, Map<Column, String> cells) {
        String clientId = cells.getOrDefault(Column.CLIENT_ID, "");
        try {
            if (clientId.isEmpty()) {
                throw new ApiException("the line has no client id");
            }
            if (INVISIBLE.matcher(clientId).find()) {
                throw new ApiException("the client id has a no-break space or an invisible character");
            }
            if (clientId.startsWith("`")) {
                throw new ApiException("the client id starts with a backtick; remove the Markdown around the list");
            }
            if (ROUNDED_NUMBER.matcher(clientId).matches()) {
                throw new ApiException(
                        "a spreadsheet has rounded the client id; format its column as text, and enter it again");
            }
            return new Line(number, clientId, session(clientId, template(cells), needsUser), "");
        } catch (ApiException invalid) {
            return new Line(number, clientId, null, invalid.why());
        }
    }

    private SessionTemplate template(Map<Column, String> cells) {
        String user = cells.getOrDefault(Column.USER, "");
        String tenant = cells.getOrDefault(Column.TENANT, "");
        return new SessionTemplate(
                filters(cells.getOrDefault(Column.SUBSCRIPTIONS, "")),
                qos(cells.getOrDefault(Column.QOS, "")),
                expirySeconds(cells.getOrDefault(Column.EXPIRY, "")),
                user.isEmpty() ? defaults.user() : user,
                tenant.isEmpty() ? defaults.tenant() : tenant,
                defaults.firstUser());
    }

    private List<String> filters(String cell) {
        List<String> common = Objects.requireNonNullElse(defaults.subscriptions(), List.of());
        if (cell.isEmpty()) {
            return common;
        }
        List<String> own = FILTER_SEPARATOR
                .splitAsStream(cell)
                .map(TextFile::strip)
                .filter(filter -> !filter.isEmpty())
                .toList();
        if (own.stream()
                .anyMatch(filter ->
                        filter.contains(",") || INVISIBLE.matcher(filter).find())) {
            throw new ApiException(
                    "a Topic Filter has a comma, a no-break space or an invisible character; separate filters with ;");
        }
        return common.isEmpty() ? own : concatenation(common, own);
    }

    /** Returns a view, since a copy of the common filters for each line could be a hundred times the file. */
    private static List<String> concatenation(List<String> first, List<String> second) {
        return new AbstractList<>() {
            @Override
            public String get(int index) {
                return index < first.size() ? first.get(index) : second.get(index - first.size());
            }

            @Override
            public int size() {
                return first.size() + second.size();
            }
        };
    }

    private @Nullable Integer qos(String cell) {
        if (cell.isEmpty()) {
            return defaults.qos();
        }
        Matcher qos = QOS.matcher(cell);
        if (!qos.matches()) {
            throw new ApiException("the QoS must be 1 or 2, so that messages are queued");
        }
        return Integer.valueOf(qos.group(1));
    }

    private @Nullable Long expirySeconds(String cell) {
        if (cell.isEmpty()) {
            return defaults.expirySeconds();
        }
        Matcher time = EXPIRY.matcher(cell.toLowerCase(Locale.ROOT));
        if (!time.matches()) {
            throw new ApiException("the expiry must be seconds without separators, or a time such as 15m, 12h or 30d");
        }
        return Long.parseLong(time.group(1))
                * switch (time.group(2)) {
                    case "m" -> 60L;
                    case "h" -> 3_600L;
                    case "d" -> 86_400L;
                    default -> 1L;
                };
    }

    /**
     * Removes duplicate lines, and rejects all lines of a client if they differ: a later import could not complete a
     * session that one of them had created.
     */
    private void resolveDuplicates() {
        Map<String, Line> first = new HashMap<>();
        Map<String, String> conflicts = new HashMap<>();
        Set<Line> duplicates = new LinkedHashSet<>();
        for (Line line : lines) {
            Line earlier = first.putIfAbsent(scopedId(line), line);
            if (earlier != null && line.session != null && line.session.equals(earlier.session)) {
                duplicates.add(line);
            } else if (earlier != null) {
                conflicts.putIfAbsent(
                        scopedId(line),
                        "lines " + earlier.number + " and " + line.number
                                + " define this client differently; use one line, and separate its filters with ;");
            }
        }
        if (lines.removeIf(duplicates::contains)) {
            warnings.add("ignored duplicate lines: " + duplicates.size() + "; the first is line "
                    + duplicates.iterator().next().number);
        }
        lines.replaceAll(line -> {
            String conflict = line.session == null ? null : conflicts.get(scopedId(line));
            return conflict == null ? line : new Line(line.number, line.clientId, null, conflict);
        });
    }

    private String scopedId(Line line) {
        return line.session != null
                ? line.session.clientId()
                : TenantParameter.clientId(TenantParameter.namespace(defaults.tenant()), line.clientId);
    }
}
