/**
 * Owns the entry point for Shared Subscription commands ({@link GroupTable}), the transfer of messages into sessions, and
 * the groups of format version 8. Those must behave exactly as in Covey 0.1, whose logs and replicas they share, until
 * they are converted to the groups of {@code bucket.group}.
 */
@NullMarked
package io.covey.bucket.shared;

import org.jspecify.annotations.NullMarked;
