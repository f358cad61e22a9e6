/** Applies batches at the owner and the backups of a partition, and copies buckets and queue files between members. */
@NullMarked
package io.covey.cluster.replication;

import org.jspecify.annotations.NullMarked;
