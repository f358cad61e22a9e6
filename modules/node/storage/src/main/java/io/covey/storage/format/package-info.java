/** The formats of snapshot files, the file manifest and the node identity. */
@NullMarked
package io.covey.storage.format;

import org.jspecify.annotations.NullMarked;
