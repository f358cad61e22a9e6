/** Owns the management requests and statistics that nodes exchange. */
@NullMarked
package io.covey.broker.rpc;

import org.jspecify.annotations.NullMarked;
