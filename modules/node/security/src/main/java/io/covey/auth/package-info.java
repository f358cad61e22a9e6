/** Builds the chain of authentication providers from the configuration, and runs it for each client. */
@NullMarked
package io.covey.auth;

import org.jspecify.annotations.NullMarked;
