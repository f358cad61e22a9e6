/** Recognises retried publishes, also after a restore with another partition count. */
@NullMarked
package io.covey.bucket.deduplication;

import org.jspecify.annotations.NullMarked;
