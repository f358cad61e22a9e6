/** Keeps a node's requests from overloading the partition owners: response timeouts, and a budget for large payloads. */
@NullMarked
package io.covey.cluster.pacing;

import org.jspecify.annotations.NullMarked;
