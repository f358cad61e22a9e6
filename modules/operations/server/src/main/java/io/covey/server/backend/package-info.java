/** Where a node's buckets live, in this process or in a cluster: opening storage, online backup and graceful leave. */
@NullMarked
package io.covey.server.backend;

import org.jspecify.annotations.NullMarked;
