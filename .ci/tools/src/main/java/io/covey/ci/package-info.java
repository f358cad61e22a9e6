/** What {@code .ci/run} adds to the class path of the tests. */
@NullMarked
package io.covey.ci;

import org.jspecify.annotations.NullMarked;
