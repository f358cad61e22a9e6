/** Owns the configuration of a bridge: addresses, credentials, topic rules and their mapping. */
@NullMarked
package io.covey.bridge.settings;

import org.jspecify.annotations.NullMarked;
