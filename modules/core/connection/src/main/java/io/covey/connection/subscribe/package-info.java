/** Owns the validation and acknowledgement of SUBSCRIBE and UNSUBSCRIBE. */
@NullMarked
package io.covey.connection.subscribe;

import org.jspecify.annotations.NullMarked;
