/** Times each feature through each interface, with a small and a large input. */
@NullMarked
package io.covey.benchmarks.feature;

import org.jspecify.annotations.NullMarked;
