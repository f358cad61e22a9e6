/** Stores and searches retained messages, and the administrative records that are stored like them. */
@NullMarked
package io.covey.bucket.retained;

import org.jspecify.annotations.NullMarked;
