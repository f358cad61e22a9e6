/**
 * Owns what all parts of a running bridge share: its environment, log and loop detection, and the link to the remote
 * broker.
 */
@NullMarked
package io.covey.bridge.runtime;

import org.jspecify.annotations.NullMarked;
