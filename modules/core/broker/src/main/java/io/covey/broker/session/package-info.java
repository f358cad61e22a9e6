/** Owns a connection on its shard: authentication, opening the session, its queue, its output and its teardown. */
@NullMarked
package io.covey.broker.session;

import org.jspecify.annotations.NullMarked;
