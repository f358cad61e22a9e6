/**
 * Owns what handlers need to query the cluster: the running broker, rankings over all buckets, replies of other nodes
 * and cluster time.
 */
@NullMarked
package io.covey.management.query;

import org.jspecify.annotations.NullMarked;
