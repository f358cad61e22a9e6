package io.covey.testkit.scenario;

import io.covey.bucket.model.FormatVersion;
import java.util.List;

/** A release of Covey, with the newest {@link FormatVersion} that it supports. */
public record Release(String version, int format) {
    /** All releases, oldest first. */
    public static final List<Release> ALL = List.of(
            new Release("0.1.0", 8),
            new Release("0.2.0", 9),
            new Release("0.3.0", 12),
            new Release("0.4.0", 13),
            new Release("0.5.0", 14));

    /** Returns the released format versions that a rolling upgrade to this build raises, oldest first. */
    public static List<Integer> upgradableFormats() {
        return ALL.stream()
                .map(Release::format)
                .filter(format -> format >= FormatVersion.OLDEST && format < FormatVersion.NEWEST)
                .distinct()
                .toList();
    }

    /** Like {@link #upgradableFormats}, but returns only the oldest and the latest if the build runs a sample. */
    public static List<Integer> sampledFormats() {
        List<Integer> formats = upgradableFormats();
        return Boolean.getBoolean("covey.sample") && formats.size() > 2
                ? List.of(formats.get(0), formats.get(formats.size() - 1))
                : formats;
    }
}
