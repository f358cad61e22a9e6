/** The route that imports the sessions and retained messages of another broker. */
@NullMarked
package io.covey.management.migration;

import org.jspecify.annotations.NullMarked;
