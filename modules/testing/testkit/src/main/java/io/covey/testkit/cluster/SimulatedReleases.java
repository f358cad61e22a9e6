package io.covey.testkit.cluster;

import io.covey.bucket.model.FormatVersion;
import io.covey.control.FormatAgreement;
import io.covey.control.FormatAgreement.Support;
import io.covey.testkit.check.History;
import io.covey.testkit.scenario.Tampering;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedSet;
import java.util.SplittableRandom;
import java.util.TreeSet;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import java.util.stream.LongStream;

/**
 * The releases that the hosts run, and the real {@link FormatAgreement} of each member. In a mixed run, some hosts start
 * with an earlier release, and one of their restarts upgrades them.
 */
public final class SimulatedReleases {
    /** How many more processes each host starts with an earlier release. */
    private final int[] oldStarts;

    /** The newest version that each host's latest process supports. */
    private final int[] supported;

    private final Map<Long, Support> announced = new HashMap<>();
    private final Map<Long, FormatAgreement> agreements = new HashMap<>();
    private final SortedSet<Integer> appliedFormats = new TreeSet<>();
    private int initialVersion = FormatVersion.NEWEST;
    private boolean ignoresAbsentNodes;
    private Consumer<String> note = line -> {};

    SimulatedReleases(int hosts) {
        oldStarts = new int[hosts];
        supported = new int[hosts];
        Arrays.fill(supported, FormatVersion.NEWEST);
    }

    /**
     * Returns the format version at which the run of a seed starts. A quarter of the seeds start at that of
     * the previous release.
     */
    public static int initialFormat(long seed, Tampering tampering) {
        boolean mixed = tampering == Tampering.NONE
                ? Math.floorMod(seed, 4) == 3
                : tampering == Tampering.ABSENT_RELEASE_IGNORED;
        return mixed ? FormatVersion.OLDEST : FormatVersion.NEWEST;
    }

    /** Returns the first seed that upgrades from a format version. */
    public static long firstSeedFrom(int format) {
        return LongStream.range(1, 1_000)
                .filter(seed -> initialFormat(seed, Tampering.NONE) == format)
                .findFirst()
                .orElseThrow();
    }

    /** Gives one or two hosts an earlier release, if the seed chooses one. Call it before any host starts. */
    public void mix(long seed, Tampering tampering, Consumer<String> log) {
        initialVersion = initialFormat(seed, tampering);
        if (!isMixed()) {
            return;
        }
        log.accept("0 ms: the cluster starts at format version " + initialVersion);
        SplittableRandom random = new SplittableRandom(~seed);
        for (int count = random.nextInt(1, 3); count > 0; count--) {
            int host = random.nextInt(oldStarts.length);
            oldStarts[host] = random.nextInt(1, 3);
            supported[host] = initialVersion;
        }
        ignoresAbsentNodes = tampering == Tampering.ABSENT_RELEASE_IGNORED;
        note = log;
    }

    /** Gives one host the previous release until its first restart. Call it before any host starts. */
    void upgradeAtRestart(int host) {
        initialVersion = FormatVersion.OLDEST;
        oldStarts[host] = 1;
        supported[host] = initialVersion;
    }

    /** Returns whether the run started with an earlier release. */
    public boolean isMixed() {
        return initialVersion < FormatVersion.NEWEST;
    }

    /** Records that a batch has changed a bucket at a format version. */
    void applied(int format) {
        appliedFormats.add(format);
    }

    /** Returns the format versions at which batches have changed buckets, oldest first. */
    public List<Integer> appliedFormats() {
        return List.copyOf(appliedFormats);
    }

    /** Makes all further processes start with the newest release, and returns a host that needs a restart, or -1. */
    int nextToUpgrade() {
        Arrays.fill(oldStarts, 0);
        return IntStream.range(0, supported.length)
                .filter(host -> supported[host] < FormatVersion.NEWEST)
                .findFirst()
                .orElse(-1);
    }

    /** Selects the release of a new process. */
    void start(GridMember member) {
        int host = member.process.host();
        supported[host] = oldStarts[host]-- > 0 ? initialVersion : FormatVersion.NEWEST;
        announced.put(member.id(), new Support("host " + host, supported[host], supported[host]));
        member.adoptFormat(initialVersion);
    }

    /** Lets a member track the others and, as the master, raise the version. Checks that all hosts can read its buckets. */
    void poll(GridMember member, BooleanSupplier isMaster, long nowMillis) {
        if (!isMixed()) {
            return;
        }
        FormatAgreement agreement = ignoresAbsentNodes
                ? new FormatAgreement()
                : agreements.computeIfAbsent(member.id(), first -> new FormatAgreement());
        List<Support> members = member.view.stream()
                .map(id -> Objects.requireNonNull(announced.get(id)))
                .toList();
        int allowed = agreement
                .decide(members, ignoresAbsentNodes || members.size() == supported.length, nowMillis)
                .version();
        if (allowed > member.format() && isMaster.getAsBoolean()) {
            note.accept(nowMillis + " ms: format version raised to " + allowed);
            member.adoptFormat(allowed);
        }
        int readable = Arrays.stream(supported).min().orElseThrow();
        if (member.replicas.values().stream().anyMatch(bucket -> bucket.format() > readable)) {
            throw new History.InvariantViolated("host " + member.process.host()
                    + " has a bucket in a format that the release of another host cannot read");
        }
    }
}
