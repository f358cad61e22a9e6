/** Accounts for a bucket's memory, enforces its quota and its delivery budget, and counts what is dropped. */
@NullMarked
package io.covey.bucket.memory;

import org.jspecify.annotations.NullMarked;
