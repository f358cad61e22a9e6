package io.covey.benchmarks.feature;

import io.covey.benchmarks.report.Report;

/**
 * One measurement.
 *
 * @param via the interface that was called
 * @param size the input that the scenario varies, such as the number of rules
 * @param cpuMicros the CPU time per operation, or per item of a bulk operation
 * @param wallMicros the elapsed time, in the same way
 * @param otherWaitMillis the longest time that another client waited for a PUBACK meanwhile
 * @param baseline the {@link #key} of the timing to compare with, if the peer lacks the feature; or the empty string
 */
record Timing(
        String feature,
        Via via,
        boolean isPeer,
        int size,
        double cpuMicros,
        double wallMicros,
        double otherWaitMillis,
        String baseline) {
    /** The interfaces that users call. */
    enum Via {
        MQTT,
        REST,
        CLI,
        DASHBOARD;

        /** Returns the name of a feature's row. */
        String of(String feature) {
            return name() + " " + feature;
        }
    }

    String key() {
        return via.of(feature);
    }

    String json() {
        return new Report()
                .put("label", isPeer ? "mosquitto" : "covey")
                .put("feature", key())
                .put("size", size)
                .put("cpuMicrosPerOperation", cpuMicros)
                .put("wallMicrosPerOperation", wallMicros)
                .put("otherWaitMillis", otherWaitMillis)
                .json();
    }
}
