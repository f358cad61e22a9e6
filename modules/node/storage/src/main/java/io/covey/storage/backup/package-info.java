/** Writes backup files, and restores them into a data directory. */
@NullMarked
package io.covey.storage.backup;

import org.jspecify.annotations.NullMarked;
