/** Owns the publication of wills, in order with their clients' other messages. */
@NullMarked
package io.covey.broker.will;

import org.jspecify.annotations.NullMarked;
