/** Owns the configured limits of connections, and the parameters that one connection has negotiated. */
@NullMarked
package io.covey.connection.settings;

import org.jspecify.annotations.NullMarked;
