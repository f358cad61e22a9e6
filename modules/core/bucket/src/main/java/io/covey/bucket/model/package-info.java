/** Values that several features share: limits, versions, kinds of sessions, and the mapping of names to partitions. */
@NullMarked
package io.covey.bucket.model;

import org.jspecify.annotations.NullMarked;
