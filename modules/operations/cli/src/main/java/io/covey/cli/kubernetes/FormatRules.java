package io.covey.cli.kubernetes;

import io.covey.bucket.model.FormatVersion;
import io.covey.cli.rest.Download;
import io.covey.config.ConfigurationException;
import java.io.IOException;
import java.net.Inet6Address;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Rejects this release, or its hold, if it is below the format version of the data, and a rolling upgrade from an older
 * version than it can share a cluster with. Reads that version from the nodes'
 * metrics, which need no credentials.
 *
 * @param host resolves to all nodes, as the headless Service does
 */
record FormatRules(String host, int port, Consumer<String> reject, Consumer<String> warn) {
    private static final Pattern METRIC = Pattern.compile("(?m)^covey_format_version(?:\\{.*})? ([1-9]\\d{0,8})\\b");
    private static final Duration TIMEOUT = Duration.ofSeconds(5);
    private static final int METRICS_BYTES_MAX = 8 << 20;

    /** Keeps the check within the deadline of its Job if no node of a large cluster responds. */
    private static final int NODES_MAX = 5;

    /**
     * Checks this release and its hold. Blocks.
     *
     * @param hold a version, or {@code auto}
     * @param joins whether the release's nodes must join the running ones
     */
    void check(String hold, boolean joins) {
        boolean isHeld = hold.matches("\\d{1,9}");
        try {
            int version = readVersion();
            if (version > FormatVersion.NEWEST) {
                reject.accept("image: this release reads up to format version " + FormatVersion.NEWEST
                        + ", but the data already has " + version + "; keep the newer image, or restore a backup");
            } else if (joins && version < FormatVersion.OLDEST) {
                reject.accept("the cluster writes format version " + version + ", but a rolling upgrade needs "
                        + FormatVersion.OLDEST
                        + "; first upgrade with the chart and image of Covey 0.6 and formatVersion="
                        + FormatVersion.OLDEST + ", or stop all nodes (docs/guides/operate/upgrading.md)");
            } else if (isHeld && Integer.parseInt(hold) < version) {
                reject.accept("formatVersion: " + hold + " is not allowed, because the data already has format version "
                        + version + "; set auto or " + version);
            }
        } catch (IOException unknown) {
            if (isHeld) {
                warn.accept("formatVersion was not compared with the data: " + unknown.getMessage());
            }
        }
    }

    private int readVersion() throws IOException {
        InetAddress[] nodes;
        try {
            nodes = InetAddress.getAllByName(host);
        } catch (UnknownHostException stopped) {
            throw new IOException("no node is running, or DNS fails: cannot resolve " + host, stopped);
        }
        String reason = "no serving node reports its format version";
        for (int i = 0; i < Math.min(nodes.length, NODES_MAX); i++) {
            try (Download metrics = Download.open(urlOf(nodes[i]), TIMEOUT)) {
                Matcher found =
                        METRIC.matcher(new String(metrics.readNBytes(METRICS_BYTES_MAX), StandardCharsets.UTF_8));
                if (found.find()) {
                    return Integer.parseInt(found.group(1));
                }
            } catch (ConfigurationException unreachable) {
                reason = String.valueOf(unreachable.getMessage());
            }
        }
        throw new IOException(reason);
    }

    private String urlOf(InetAddress node) {
        String address = node instanceof Inet6Address ? "[" + node.getHostAddress() + "]" : node.getHostAddress();
        return "http://" + address + ":" + port + "/metrics";
    }
}
