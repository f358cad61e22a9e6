/**
 * Owns the Shared Subscription groups of format version 8, behind {@code LegacyGroups}. Only the recovery and
 * restore of data of Covey 0.1 need them. They must replay its log exactly, and are converted to the groups of
 * {@code bucket.group} as soon as the messages that they have assigned are settled. Also owns the eviction that the logs
 * of format 14 and earlier can contain.
 */
@NullMarked
package io.covey.bucket.legacy;

import org.jspecify.annotations.NullMarked;
