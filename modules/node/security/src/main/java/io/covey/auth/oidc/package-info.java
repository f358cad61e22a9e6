/** Authenticates the callers of the management port with an OpenID Connect provider. */
@NullMarked
package io.covey.auth.oidc;

import org.jspecify.annotations.NullMarked;
