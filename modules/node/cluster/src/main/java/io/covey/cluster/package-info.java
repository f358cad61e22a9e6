/** The settings, names and format version that all parts of a cluster member share. */
@NullMarked
package io.covey.cluster;

import org.jspecify.annotations.NullMarked;
