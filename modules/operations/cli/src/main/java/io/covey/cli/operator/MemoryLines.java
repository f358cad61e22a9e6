package io.covey.cli.operator;

import io.covey.api.ClusterApi.MemoryUsage;
import io.covey.api.ClusterApi.NodeMemory;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;

/** The lines of {@code covey status} that show who holds a node's memory. */
final class MemoryLines {
    private static final double MIB = 1 << 20;

    /** Kinds below a tenth of a MiB are not listed. */
    private static final long LISTED_BYTES = 100_000;

    /** A kind that takes this fraction of the account is shown with its holders and remedy. */
    private static final int LARGE_DIVISOR = 2;

    /** Below this use of the account, a node that rejects nothing needs no remedy. */
    private static final double NEARLY_FULL = 0.75;

    private MemoryLines() {}

    static List<String> of(String node, NodeMemory memory) {
        MemoryUsage usage = memory.memoryUsage();
        if (usage == null) {
            return List.of();
        }
        List<String> lines = new ArrayList<>();
        String kinds = usage.kinds().stream()
                .filter(kind -> kind.bytes() >= LISTED_BYTES)
                .map(kind -> kind.kind() + " " + mib(kind.bytes()))
                .collect(Collectors.joining(", "));
        lines.add("Memory of " + node + ": " + mib(usage.bytes()) + " of " + mib(usage.bytesMax())
                + " MiB including the traffic reserve" + (kinds.isEmpty() ? "" : " (" + kinds + ")"));
        Long storedBytesMax = memory.memoryBytesMax();
        if (storedBytesMax != null && usage.kinds().stream().anyMatch(MemoryUsage.MemoryOfKind::rejected)) {
            lines.add("  mqtt.memory-limit allows " + mib(storedBytesMax) + " MiB of stored data.");
        }
        boolean isShort = usage.bytes() >= NEARLY_FULL * usage.bytesMax()
                || !usage.recentRejections().isEmpty();
        for (MemoryUsage.MemoryOfKind kind : usage.kinds()) {

            if (!kind.largest().isEmpty()) {
                lines.add("  Largest holders of " + kind.kind() + ": "
                        + kind.largest().stream()
                                .map(each -> each.name() + " (" + mib(each.bytes()) + " MiB)")
                                .collect(Collectors.joining(", ")));
            }
            if (kind.rejected() || (isShort && kind.bytes() > usage.bytesMax() / LARGE_DIVISOR)) {
                lines.add("  To reduce " + kind.kind() + ": " + kind.remedy() + ".");
            }
        }
        addAffectedClients(node, usage, lines);
        return lines;
    }

    private static void addAffectedClients(String node, MemoryUsage usage, List<String> lines) {
        if (usage.disconnects() > 0) {
            lines.add("  Since its start, " + node + " has disconnected " + usage.disconnects()
                    + " consumers to free memory, and dropped " + usage.droppedByDisconnects() + " of their messages.");
        }
    }

    private static String mib(long bytes) {
        return String.format(Locale.ROOT, "%.1f", bytes / MIB);
    }
}
