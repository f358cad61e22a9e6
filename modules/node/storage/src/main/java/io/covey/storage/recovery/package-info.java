/** Opens a data directory: replays the log, and reports damaged files or sets them aside. */
@NullMarked
package io.covey.storage.recovery;

import org.jspecify.annotations.NullMarked;
