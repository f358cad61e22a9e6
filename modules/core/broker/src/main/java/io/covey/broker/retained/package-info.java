/** Owns the reads of retained messages from the buckets, and the access of bridges to them. */
@NullMarked
package io.covey.broker.retained;

import org.jspecify.annotations.NullMarked;
