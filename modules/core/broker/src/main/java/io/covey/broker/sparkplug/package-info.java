/** Owns what a Sparkplug-aware broker adds to a publish: birth certificates, and the aliases that births declare. */
@NullMarked
package io.covey.broker.sparkplug;

import org.jspecify.annotations.NullMarked;
