/** Authentication by JSON Web Tokens. */
@NullMarked
package io.covey.auth.jwt;

import org.jspecify.annotations.NullMarked;
