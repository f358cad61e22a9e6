package io.covey.cli.storage;

import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The name of a file in a {@link BackupStore}, such as {@code covey-20270101T020000Z-5f3a9c01.backup}.
 *
 * @param cluster the id of the cluster that the file is from, or the empty string for a file of Covey 0.3 or earlier
 */
record BackupName(String prefix, String time, String cluster) {
    private static final Pattern FORM = Pattern.compile("(.+)-(\\d{8}T\\d{6}Z)(?:-([0-9a-f]{8}))?\\.backup");
    static final DateTimeFormatter TIME =
            DateTimeFormatter.ofPattern("uuuuMMdd'T'HHmmss'Z'", Locale.ROOT).withZone(ZoneOffset.UTC);

    static BackupName of(String prefix, Instant time, String cluster) {
        return new BackupName(prefix, TIME.format(time), cluster.matches("[0-9a-f]{8}") ? cluster : "");
    }

    String file() {
        return prefix + "-" + time + (cluster.isEmpty() ? "" : "-" + cluster) + ".backup";
    }

    private static Stream<BackupName> newestFirst(String prefix, List<String> files) {
        return files.stream()
                .map(FORM::matcher)
                .filter(parts -> parts.matches() && parts.group(1).equals(prefix))
                .map(parts -> new BackupName(prefix, parts.group(2), Objects.requireNonNullElse(parts.group(3), "")))
                .sorted(Comparator.comparing(BackupName::time).reversed());
    }

    /** Returns the files to delete so that this cluster has {@code keep} of them. This one stays, whatever its time. */
    List<String> expired(List<String> files, int keep) {
        return newestFirst(prefix, files)
                .filter(other -> !cluster.isEmpty() && other.cluster.equals(cluster) && !other.equals(this))
                .skip(keep - 1L)
                .map(BackupName::file)
                .toList();
    }

    /**
     * Returns the newest file of each cluster that no restored one has replaced. A file without an id counts only if it
     * is the newest of all, because it is otherwise from before an upgrade.
     */
    static List<String> latest(String prefix, List<String> files) {
        Map<String, BackupName> byCluster = new LinkedHashMap<>();
        for (BackupName name : newestFirst(prefix, files).toList()) {
            if (byCluster.isEmpty() || !name.cluster.isEmpty()) {
                byCluster.putIfAbsent(name.cluster, name);
            }
        }
        List<RestoreMarker> markers = RestoreMarker.in(prefix, files);
        return byCluster.values().stream()
                .filter(newest -> markers.stream()
                        .noneMatch(
                                marker -> byCluster.containsKey(marker.cluster()) && marker.replaces(newest, markers)))
                .map(BackupName::file)
                .toList();
    }
}
