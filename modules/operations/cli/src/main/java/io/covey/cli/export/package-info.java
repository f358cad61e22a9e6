/** Prints whole lists of the REST API as CSV. */
@NullMarked
package io.covey.cli.export;

import org.jspecify.annotations.NullMarked;
