/** Owns the commands that check, back up and restore a node's data. */
@NullMarked
package io.covey.cli.storage;

import org.jspecify.annotations.NullMarked;
