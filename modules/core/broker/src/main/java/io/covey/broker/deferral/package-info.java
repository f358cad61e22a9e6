/** Owns the deferred queues of tenants: which messages pass them, and the workers that publish those later. */
@NullMarked
package io.covey.broker.deferral;

import org.jspecify.annotations.NullMarked;
