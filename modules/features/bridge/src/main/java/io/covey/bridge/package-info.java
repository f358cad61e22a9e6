/** Starts and stops the bridges to other brokers, and reconnects them. */
@NullMarked
package io.covey.bridge;

import org.jspecify.annotations.NullMarked;
