/** Owns a client's publishes: validation, Topic Aliases, rate limits and the order of acknowledgements. */
@NullMarked
package io.covey.connection.publish;

import org.jspecify.annotations.NullMarked;
