package io.covey.server.settings;

import io.covey.bucket.model.BucketLimits;
import io.covey.bucket.model.FormatVersion;
import io.covey.cluster.ClusterSettings;
import io.covey.cluster.membership.BackupCount;
import io.covey.config.ClusterKeys;
import io.covey.config.Configuration;
import io.covey.config.ConfigurationException;
import io.covey.config.Key;
import io.covey.config.NodeKeys;
import io.covey.grid.MemberEncryption;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Reads and validates the cluster settings: members, quorum and node authentication. */
public final class ClusterReader {
    private static final int PORT_MAX = 65_535;

    /** A shorter secret could be brute-forced by an attacker who captures the handshake between two nodes. */
    private static final int SECRET_LENGTH_MIN = 16;

    /** With encryption, any host that reaches a cluster port gets a certificate to test guesses against. */
    private static final int ENCRYPTION_SECRET_LENGTH_MIN = 32;

    /** Other names are not resolved, so that {@code covey check} gives the same result on every machine. */
    private static final Pattern LOOPBACK =
            Pattern.compile("(?i)localhost|127(\\.\\d{1,3}){3}|\\[?(::|(0{1,4}:){7})0{0,3}1]?");

    private static final Pattern ZONE = Pattern.compile("[\\p{L}\\p{N}._:/-]{0,253}");

    private static final Pattern MEMBER =
            Pattern.compile("(?:[A-Za-z0-9._-]+|\\[[0-9A-Fa-f:.]+(?:%[A-Za-z0-9._-]+)?])(?::(?<port>\\d{1,5}))?");

    private ClusterReader() {}

    static ClusterSettings read(Configuration configuration, int partitions, BucketLimits buckets) {
        List<String> members = members(configuration, ClusterKeys.MEMBERS);
        members.addAll(members(configuration, ClusterKeys.DNS));
        if (members.isEmpty()) {
            throw new ConfigurationException("cluster.members: missing while cluster.enabled is true (from "
                    + configuration.source(ClusterKeys.ENABLED) + "); expected "
                    + "host:port of every node, this one included, separated by commas; or set cluster.dns");
        }
        for (Key<?> key : List.<Key<?>>of(ClusterKeys.PORT, ClusterKeys.EVENT_BUS_PORT, ClusterKeys.NAME)) {
            String value = configuration.text(key);
            if (value.isEmpty()
                    || value.equals("0")
                            && !key.name()
                                    .endsWith("name")) { // port 0 picks a random port, which other nodes could not know
                throw new ConfigurationException(key + ": '" + value + "' (from " + configuration.source(key)
                        + ") is not allowed in a cluster; expected " + (value.isEmpty() ? "a name" : "1 to 65535"));
            }
        }

        try {
            return new ClusterSettings(
                            configuration.get(ClusterKeys.NAME),
                            new ClusterSettings.Address(
                                    configuration.get(ClusterKeys.HOST),
                                    configuration.get(ClusterKeys.PORT),
                                    configuration.get(ClusterKeys.EVENT_BUS_PORT)),
                            new ClusterSettings.Members(
                                    members,
                                    expectedMembers(configuration),
                                    configuration.get(ClusterKeys.MINIMUM_MEMBERS)),
                            new ClusterSettings.Buckets(
                                    partitions,
                                    backupCount(configuration),
                                    isBackupCountAutomatic(configuration),
                                    buckets),
                            ClusterSettings.Timing.DEFAULT.withLease(configuration.millis(ClusterKeys.LEASE)),
                            secret(configuration),
                            EventBusCertificate.of(configuration))
                    .withEncryption(encryption(configuration))
                    .withZone(zone(configuration))
                    .withDrill(configuration.get(NodeKeys.DRILL))
                    .withFormatLimit(formatLimit(configuration));
        } catch (IllegalArgumentException notAllowed) {
            throw new ConfigurationException("cluster: " + notAllowed.getMessage());
        }
    }

    private static boolean isBackupCountAutomatic(Configuration configuration) {
        return configuration.get(ClusterKeys.BACKUP_COUNT).equals("auto");
    }

    /** Returns the configured backup count, or the one with which this node would form a new cluster. */
    static int backupCount(Configuration configuration) {
        return isBackupCountAutomatic(configuration)
                ? BackupCount.OF_NEW_CLUSTER
                : Integer.parseInt(configuration.get(ClusterKeys.BACKUP_COUNT));
    }

    /** Returns the newest format version that this node may write. It applies to a standalone node too. */
    public static int formatLimit(Configuration configuration) {
        String value = configuration.get(ClusterKeys.FORMAT_VERSION);
        return value.equals("auto") ? FormatVersion.NEWEST : Integer.parseInt(value);
    }

    private static String zone(Configuration configuration) {
        String zone = configuration.get(ClusterKeys.ZONE);
        if (!ZONE.matcher(zone).matches()) {
            throw new ConfigurationException(
                    ClusterKeys.ZONE + ": '" + zone + "' (from " + configuration.source(ClusterKeys.ZONE)
                            + ") is not allowed; expected up to 253 letters, digits and the characters . _ : / -");
        }
        return zone;
    }

    private static MemberEncryption.Mode encryption(Configuration configuration) {
        String value = configuration.get(ClusterKeys.ENCRYPTION);
        MemberEncryption.Mode mode = value.equals("auto")
                ? automaticEncryption(configuration)
                : MemberEncryption.Mode.valueOf(value.toUpperCase(Locale.ROOT));
        String setting = ClusterKeys.ENCRYPTION + ": '" + value + "' (from "
                + configuration.source(ClusterKeys.ENCRYPTION) + ")";
        int length = configuration.text(ClusterKeys.SECRET).length();
        boolean isOnNetwork =
                !LOOPBACK.matcher(configuration.get(ClusterKeys.HOST)).matches();
        boolean isWaived = mode == MemberEncryption.Mode.DISABLED && !configuration.get(ClusterKeys.SECRET_REQUIRED);
        if (length == 0 && isOnNetwork && !isWaived) {
            throw new ConfigurationException("cluster.secret: missing while cluster.host is the network address "
                    + configuration.get(ClusterKeys.HOST) + " (from " + configuration.source(ClusterKeys.HOST)
                    + "), so any host could join and read all data; set the same secret from `openssl rand -hex 32` on"
                    + " every node. If nodes without a secret are running, also set cluster.secret-required=false for"
                    + " this rolling restart, and remove it in a second one (docs/guides/secure/cluster-security.md)");
        }
        if (mode == MemberEncryption.Mode.PERMISSIVE && length < ENCRYPTION_SECRET_LENGTH_MIN) {
            if (!isOnNetwork) {
                return MemberEncryption.Mode.DISABLED;
            }
            throw new ConfigurationException("cluster.secret: the value (from "
                    + configuration.source(ClusterKeys.SECRET)
                    + ") is too short to encrypt the traffic between nodes; expected " + ENCRYPTION_SECRET_LENGTH_MIN
                    + " characters or more, such as those of `openssl rand -hex 32`. If nodes with this secret are"
                    + " running, keep it in cluster.former-secret until all have the new one");
        }
        if (mode == MemberEncryption.Mode.REQUIRED && length < ENCRYPTION_SECRET_LENGTH_MIN) {
            throw new ConfigurationException(setting + " needs a cluster.secret of " + ENCRYPTION_SECRET_LENGTH_MIN
                    + " characters or more, such as those of `openssl rand -hex 32`");
        }
        if (mode == MemberEncryption.Mode.REQUIRED && !configuration.get(ClusterKeys.SECRET_REQUIRED)) {
            throw new ConfigurationException(setting + " is not allowed while cluster.secret-required is false (from "
                    + configuration.source(ClusterKeys.SECRET_REQUIRED) + "); expected auto, disabled or permissive");
        }
        return mode;
    }

    /** Requires encryption, unless this node or the nodes that the other settings admit cannot encrypt. */
    private static MemberEncryption.Mode automaticEncryption(Configuration configuration) {
        String former = configuration.text(ClusterKeys.FORMER_SECRET);
        boolean allCanEncrypt = configuration.get(ClusterKeys.SECRET_REQUIRED)
                && configuration.text(ClusterKeys.SECRET).length() >= ENCRYPTION_SECRET_LENGTH_MIN
                && (former.isEmpty() || former.length() >= ENCRYPTION_SECRET_LENGTH_MIN);
        return allCanEncrypt ? MemberEncryption.Mode.REQUIRED : MemberEncryption.Mode.PERMISSIVE;
    }

    private static ClusterSettings.@Nullable Secret secret(Configuration configuration) {
        String secret = secret(configuration, ClusterKeys.SECRET);
        String former = secret(configuration, ClusterKeys.FORMER_SECRET);
        if (secret == null) {
            if (former != null) {
                throw new ConfigurationException("cluster.former-secret: the value (from "
                        + configuration.source(ClusterKeys.FORMER_SECRET)
                        + ") is not allowed without cluster.secret; set the new secret there");
            }
            return null;
        }
        return new ClusterSettings.Secret(secret, configuration.get(ClusterKeys.SECRET_REQUIRED), former);
    }

    private static @Nullable String secret(Configuration configuration, Key<?> key) {
        String secret = configuration.text(key);
        if (!secret.isEmpty() && secret.length() < SECRET_LENGTH_MIN) {
            throw new ConfigurationException(key + ": the value (from " + configuration.source(key)
                    + ") is too short; expected " + SECRET_LENGTH_MIN
                    + " characters or more, such as those of `openssl rand -hex 32`");
        }
        return secret.isEmpty() ? null : secret;
    }

    /** Returns the node addresses that a key lists. Rejects duplicates, because each would count as a separate node. */
    private static List<String> members(Configuration configuration, Key<List<String>> key) {
        List<String> members = new ArrayList<>();
        for (String member : configuration.get(key)) {
            Matcher parts = MEMBER.matcher(member);
            boolean isAddress = parts.matches() && (parts.group("port") == null || isPort(parts.group("port")));
            if (!isAddress || members.contains(member)) {
                throw new ConfigurationException(key + ": '" + member + "' (from " + configuration.source(key)
                        + ") is not allowed" + (isAddress ? " twice" : "")
                        + "; expected host:port of each node, an IPv6 address as [address]:port");
            }
            members.add(member);
        }
        return members;
    }

    private static boolean isPort(String digits) {
        int port = Integer.parseInt(digits);
        return port > 0 && port <= PORT_MAX;
    }

    /**
     * Returns the minimum cluster size to assume until the nodes have agreed on the actual size. This prevents a split
     * brain at startup. With {@code cluster.dns} the number of addresses varies, so {@code cluster.minimum-members} is
     * required.
     */
    public static int expectedMembers(Configuration configuration) {
        int listed = configuration.get(ClusterKeys.MEMBERS).size();
        int minimum = configuration.get(ClusterKeys.MINIMUM_MEMBERS);
        if (configuration.get(ClusterKeys.DNS).isEmpty()) {
            return Math.max(1, listed);
        }
        if (minimum == 0 && listed == 0) {
            throw new ConfigurationException("cluster.minimum-members: missing while cluster.dns is set (from "
                    + configuration.source(ClusterKeys.DNS)
                    + "); expected a majority of the nodes, such as 2 for three nodes");
        }
        return Math.max(Math.max(listed, minimum), configuration.get(ClusterKeys.INITIAL_MEMBERS));
    }
}
