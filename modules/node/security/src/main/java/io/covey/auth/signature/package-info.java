/** Authentication by a password that is a signature over the client's identity. */
@NullMarked
package io.covey.auth.signature;

import org.jspecify.annotations.NullMarked;
