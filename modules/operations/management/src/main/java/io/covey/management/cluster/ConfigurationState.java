package io.covey.management.cluster;

import java.util.List;

/**
 * How a node's files relate to what it is running with.
 *
 * @param hiddenKeys the keys whose configured value a runtime override replaces with another
 * @param startError the error with which the next start would fail, or the empty string
 */
public record ConfigurationState(List<String> hiddenKeys, String startError) {}
