/** Sends operator requests to the nodes of a cluster and collects their responses. */
@NullMarked
package io.covey.rpc;

import org.jspecify.annotations.NullMarked;
