/**
 * Loads plugins, adapts what they register to the authentication chain, sinks and rules, and contains their faults.
 * Plugin code runs only in a {@code CallPool}, a {@code GuardedFunction}, or on the publisher's callback thread.
 */
@NullMarked
package io.covey.pluginhost;

import org.jspecify.annotations.NullMarked;
