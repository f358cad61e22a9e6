/** Implements the {@code covey} command line. */
@NullMarked
package io.covey.cli;

import org.jspecify.annotations.NullMarked;
