package io.covey.cli;

import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Option;

/** The base class of commands that call the REST API of a running node and print a table or JSON. */
abstract class OperatorCommand implements Callable<Integer> {
    /** The exit status when part of the cluster did not respond. */
    static final int INCOMPLETE = 1;

    private static final int CELL_MAX = 60;

    @CommandLine.Mixin
    ManagementAddress node = new ManagementAddress();

    @Option(names = "--json", description = "print the response as JSON")
    boolean json;

    /** Appends a query parameter to a path, unless the value is null or false. */
    static String with(String path, String name, @Nullable Object value) {
        return value == null || value.equals(false)
                ? path
                : path + (path.indexOf('?') < 0 ? "?" : "&") + name + "=" + encoded(value.toString());
    }

    static String encoded(String text) {
        return URLEncoder.encode(text, StandardCharsets.UTF_8).replace("+", "%20");
    }

    /**
     * Prints a list from the response as a table, or the whole response as JSON.
     *
     * @param list the name of the field that holds the list
     * @param columns the fields to print; their names become the column headers
     * @return the exit status
     */
    int printList(JsonObject response, String list, String... columns) {
        if (json) {
            System.out.println(response.encodePrettily());
        } else {
            table(response.getJsonArray(list), columns).forEach(System.out::println);
        }
        return reportMissing(response);
    }

    /** Prints which nodes and partitions are missing from a response. Returns the exit status. */
    static int reportMissing(JsonObject response) {
        JsonObject missing = response.getJsonObject("missing", new JsonObject());
        List<String> parts = new ArrayList<>();
        missing.getJsonArray("nodes", new JsonArray()).forEach(each -> parts.add("node " + each));
        if (missing.getInteger("partitions", 0) > 0) {
            parts.add(missing.getInteger("partitions") + " partitions");
        }
        if (!parts.isEmpty()) {
            System.err.println(
                    "covey: timed out waiting for " + String.join(", ", parts) + "; the result is incomplete");
        }
        return parts.isEmpty() ? 0 : INCOMPLETE;
    }

    static List<String> table(JsonArray rows, String... columns) {
        List<String[]> cells = new ArrayList<>();
        String[] head = new String[columns.length];
        for (int i = 0; i < columns.length; i++) {
            head[i] = columns[i].replaceAll("([a-z])([A-Z])", "$1 $2").toUpperCase(Locale.ROOT);
        }
        cells.add(head);
        for (Object row : rows) {
            String[] line = new String[columns.length];
            for (int i = 0; i < columns.length; i++) {
                line[i] = cell(field((JsonObject) row, columns[i]), i == columns.length - 1);
            }
            cells.add(line);
        }
        int[] widths = new int[columns.length];
        cells.forEach(line -> {
            for (int i = 0; i < widths.length; i++) {
                widths[i] = Math.max(widths[i], line[i].length());
            }
        });
        List<String> lines = new ArrayList<>();
        for (String[] line : cells) {
            StringBuilder text = new StringBuilder();
            for (int i = 0; i < widths.length; i++) {
                text.append(line[i]).append(" ".repeat(widths[i] - line[i].length() + 2));
            }
            lines.add(text.toString().stripTrailing());
        }
        return lines;
    }

    /** Returns a field for display. The REST API calls the state of an offline client {@code away}. */
    static @Nullable Object field(JsonObject row, String name) {
        Object value = row.getValue(name);
        return name.equals("state") && "away".equals(value) ? "offline" : value;
    }

    private static String cell(@Nullable Object value, boolean last) {
        String text = printable(textOf(value));
        return last || text.length() <= CELL_MAX ? text : text.substring(0, CELL_MAX - 3) + "...";
    }

    static String textOf(@Nullable Object value) {
        if (value instanceof JsonArray list) {
            return list.isEmpty() ? "-" : list.stream().map(String::valueOf).collect(Collectors.joining("; "));
        }
        return value == null ? "-" : value.toString();
    }

    /**
     * Replaces control characters, so that client-supplied ids, topics and payloads cannot inject terminal escape
     * sequences.
     */
    static String printable(String text) {
        return text.codePoints()
                .map(character -> Character.isISOControl(character) ? '?' : character)
                .collect(StringBuilder::new, StringBuilder::appendCodePoint, StringBuilder::append)
                .toString();
    }
}
