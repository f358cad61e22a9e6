/** Owns the input and output that commands share: configuration options, durations, tables and printable text. */
@NullMarked
package io.covey.cli.terminal;

import org.jspecify.annotations.NullMarked;
