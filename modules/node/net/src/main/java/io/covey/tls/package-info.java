/** Loads and reloads certificates, including those of cluster nodes. */
@NullMarked
package io.covey.tls;

import org.jspecify.annotations.NullMarked;
