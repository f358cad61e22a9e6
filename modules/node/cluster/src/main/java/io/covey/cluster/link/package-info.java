/** Messages between nodes over the Vert.x event bus, and their authentication and encryption. */
@NullMarked
package io.covey.cluster.link;

import org.jspecify.annotations.NullMarked;
