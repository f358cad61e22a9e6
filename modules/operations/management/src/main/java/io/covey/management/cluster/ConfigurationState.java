package io.covey.management.cluster;

import io.covey.config.Configuration;
import java.util.List;

/**
 * How a node's files relate to what it is running with.
 *
 * @param effective the settings that apply now, including runtime overrides
 * @param hiddenKeys the keys whose configured value a runtime override replaces with another
 * @param restartRequired the keys that the last reload has left for a restart
 * @param startError the error with which the next start would fail, or the empty string
 */
public record ConfigurationState(
        Configuration effective, List<String> hiddenKeys, List<String> restartRequired, String startError) {}
