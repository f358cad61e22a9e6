/** Stores the last connection of each client in a few bytes, also after its session has ended. */
@NullMarked
package io.covey.bucket.seen;

import org.jspecify.annotations.NullMarked;
