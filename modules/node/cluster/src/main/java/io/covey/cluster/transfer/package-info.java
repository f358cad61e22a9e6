/** Sends the large parts of a replica in chunks, which its receiver fetches: payloads and whole snapshots. */
@NullMarked
package io.covey.cluster.transfer;

import org.jspecify.annotations.NullMarked;
