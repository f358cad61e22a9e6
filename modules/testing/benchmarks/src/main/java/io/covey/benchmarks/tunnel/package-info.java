/**
 * Gives a real node more connections than it has file descriptors. One TCP connection, the tunnel, carries the bytes of
 * many clients, and each client is an in-process channel of the node's own listener. Only this package is added to the
 * node's class path, so it must not use the rest of the module.
 */
@NullMarked
package io.covey.benchmarks.tunnel;

import org.jspecify.annotations.NullMarked;
