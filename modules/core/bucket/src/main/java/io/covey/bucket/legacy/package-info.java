/**
 * Owns the Shared Subscription groups of format version 8, behind {@code LegacyGroups}. They must behave exactly as in
 * Covey 0.1, whose logs and replicas they share, until they are converted to the groups of {@code bucket.group}.
 */
@NullMarked
package io.covey.bucket.legacy;

import org.jspecify.annotations.NullMarked;
