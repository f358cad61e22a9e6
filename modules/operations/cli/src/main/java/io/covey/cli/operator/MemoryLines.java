package io.covey.cli.operator;

import io.covey.api.ClusterApi.MemoryUsage;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** The lines of {@code covey status} that show who holds a node's memory. */
final class MemoryLines {
    private static final double MIB = 1 << 20;

    /** Kinds below a tenth of a MiB are not listed. */
    private static final long LISTED_BYTES = 100_000;

    /** A kind that takes this fraction of the account is shown with its holders and remedy. */
    private static final int LARGE_DIVISOR = 2;

    private MemoryLines() {}

    /** @param usage null for a node that has not reported it */
    static List<String> of(String node, @Nullable MemoryUsage usage) {
        if (usage == null) {
            return List.of();
        }
        List<String> lines = new ArrayList<>();
        String kinds = usage.kinds().stream()
                .filter(kind -> kind.bytes() >= LISTED_BYTES)
                .map(kind -> kind.kind() + " " + mib(kind.bytes()))
                .collect(Collectors.joining(", "));
        lines.add("Memory of " + node + ": " + mib(usage.bytes()) + " of " + mib(usage.bytesMax()) + " MiB"
                + (kinds.isEmpty() ? "" : " (" + kinds + ")"));
        for (MemoryUsage.MemoryOfKind kind : usage.kinds()) {
            if (kind.rejected()) {
                lines.add("Warning: " + node + " is full, and rejects more of the kind '" + kind.kind() + "'.");
            }
            if (!kind.largest().isEmpty()) {
                lines.add("  Largest holders of " + kind.kind() + ": "
                        + kind.largest().stream()
                                .map(each -> each.name() + " (" + mib(each.bytes()) + " MiB)")
                                .collect(Collectors.joining(", ")));
            }
            if (kind.rejected() || kind.bytes() > usage.bytesMax() / LARGE_DIVISOR) {
                lines.add("  To reduce " + kind.kind() + ": " + kind.remedy() + ".");
            }
        }
        usage.recentRejections()
                .forEach((reason, count) -> lines.add("Warning: " + node + " has rejected " + count
                        + " publishes in the last minute: " + reason + "."));
        if (usage.silentConsumers() > 0) {
            lines.add("Warning: " + usage.silentConsumers() + " consumers on " + node
                    + " have acknowledged nothing for minutes: " + String.join(", ", usage.silentClientIds())
                    + ". See `covey explain`.");
        }
        return lines;
    }

    private static String mib(long bytes) {
        return String.format(Locale.ROOT, "%.1f", bytes / MIB);
    }
}
