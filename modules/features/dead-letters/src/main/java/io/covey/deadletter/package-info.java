/** Owns what sinks and bridges do alike with rejected messages: listing, replaying, purging and the budget. */
@NullMarked
package io.covey.deadletter;

import org.jspecify.annotations.NullMarked;
