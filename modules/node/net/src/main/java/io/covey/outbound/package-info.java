/** The HTTP client and the JDBC connection pool for requests to other systems. */
@NullMarked
package io.covey.outbound;

import org.jspecify.annotations.NullMarked;
