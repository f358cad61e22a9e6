/** Connects the REST API and the administrative records to the rest of a node. */
@NullMarked
package io.covey.server.management;

import org.jspecify.annotations.NullMarked;
