/** Owns the routes for sinks, bridges, their dead letters and the rule tester. */
@NullMarked
package io.covey.management.integration;

import org.jspecify.annotations.NullMarked;
