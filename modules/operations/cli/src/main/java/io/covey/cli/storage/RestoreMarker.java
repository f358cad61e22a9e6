package io.covey.cli.storage;

import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * An empty file in a {@link BackupStore} that says from which cluster another one was restored, such as
 * {@code covey-20270101T093000Z-7c01d2e4-from-5f3a9c01.restored}. The names of the backup files cannot say that,
 * because earlier releases must still find them.
 *
 * @param since when the restored cluster began to serve, in the form of {@link BackupName#time}
 * @param origin the first cluster in the chain of restores
 */
record RestoreMarker(String prefix, String since, String cluster, String origin) {
    private static final Pattern FORM =
            Pattern.compile("(.+)-(\\d{8}T\\d{6}Z)-([0-9a-f]{8})-from-([0-9a-f]{8})\\.restored");
    private static final Pattern HEADER = Pattern.compile("([0-9a-f]{8}) (\\d{1,11})");

    /** Returns the marker for a new file, given the value of {@code ClusterApi.RESTORED_HEADER}, which may be empty. */
    static Optional<RestoreMarker> of(BackupName file, String header) {
        Matcher parts = HEADER.matcher(header);
        if (!parts.matches() || file.cluster().isEmpty()) {
            return Optional.empty();
        }
        String since = BackupName.TIME.format(Instant.ofEpochSecond(Long.parseLong(parts.group(2))));
        return Optional.of(new RestoreMarker(file.prefix(), since, file.cluster(), parts.group(1)));
    }

    static List<RestoreMarker> in(String prefix, List<String> files) {
        return files.stream()
                .map(FORM::matcher)
                .filter(parts -> parts.matches() && parts.group(1).equals(prefix))
                .map(parts -> new RestoreMarker(prefix, parts.group(2), parts.group(3), parts.group(4)))
                .toList();
    }

    String file() {
        return prefix + "-" + since + "-" + cluster + "-from-" + origin + ".restored";
    }

    /** Returns whether a cluster with this newest file has the same origin, and had stopped before this one began. */
    boolean replaces(BackupName newest, List<RestoreMarker> all) {
        boolean isRelated = origin.equals(newest.cluster())
                || all.stream()
                        .anyMatch(other -> other.cluster.equals(newest.cluster()) && other.origin.equals(origin));
        return isRelated && !cluster.equals(newest.cluster()) && newest.time().compareTo(since) <= 0;
    }
}
