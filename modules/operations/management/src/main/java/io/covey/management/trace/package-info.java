/** Owns live traces: recording steps on each node and streaming them. */
@NullMarked
package io.covey.management.trace;

import org.jspecify.annotations.NullMarked;
