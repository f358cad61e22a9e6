/** Owns the path of a message from its publisher to all destinations. Start with {@code PublishPath}. */
@NullMarked
package io.covey.broker.publish;

import org.jspecify.annotations.NullMarked;
