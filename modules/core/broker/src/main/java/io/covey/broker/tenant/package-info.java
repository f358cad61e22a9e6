/** Measures what each tenant uses in the whole cluster, and enforces its quotas on the shards. */
@NullMarked
package io.covey.broker.tenant;

import org.jspecify.annotations.NullMarked;
