/** Sends files of sessions and users to a node in parts, so that no process holds a whole file. */
@NullMarked
package io.covey.cli.imports;

import org.jspecify.annotations.NullMarked;
