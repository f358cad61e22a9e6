/** What a listener is configured with: address, TLS, proxy headers and limits per client. */
@NullMarked
package io.covey.wire.settings;

import org.jspecify.annotations.NullMarked;
