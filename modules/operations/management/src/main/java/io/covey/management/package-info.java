/** The HTTP server of the REST API and the dashboard. */
@NullMarked
package io.covey.management;

import org.jspecify.annotations.NullMarked;
