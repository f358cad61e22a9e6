/** Owns what a seed selects: the cluster's shape and features, add-ons, and the deliberate bugs. */
@NullMarked
package io.covey.testkit.scenario;

import org.jspecify.annotations.NullMarked;
