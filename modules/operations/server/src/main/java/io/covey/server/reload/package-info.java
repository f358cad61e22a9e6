/** Applies changed settings, certificates and credentials to a running node. */
@NullMarked
package io.covey.server.reload;

import org.jspecify.annotations.NullMarked;
