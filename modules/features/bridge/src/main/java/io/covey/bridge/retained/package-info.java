/** Owns the reconciliation of retained messages with the remote broker. */
@NullMarked
package io.covey.bridge.retained;

import org.jspecify.annotations.NullMarked;
