/** The node's memory account, its order of refusal, and what shards and connections hold of it (ADR 0036). */
@NullMarked
package io.covey.broker.memory;

import org.jspecify.annotations.NullMarked;
