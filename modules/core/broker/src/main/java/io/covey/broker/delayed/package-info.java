/** Owns the publication and cancellation of delayed messages. */
@NullMarked
package io.covey.broker.delayed;

import org.jspecify.annotations.NullMarked;
