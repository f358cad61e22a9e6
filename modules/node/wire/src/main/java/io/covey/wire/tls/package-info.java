/** The TLS handshake of a listener, including the choice of a certificate by server name. */
@NullMarked
package io.covey.wire.tls;

import org.jspecify.annotations.NullMarked;
