/** Owns the command that writes a bug report. */
@NullMarked
package io.covey.cli.report;

import org.jspecify.annotations.NullMarked;
