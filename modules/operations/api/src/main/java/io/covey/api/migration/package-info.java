/** The route that imports the data of another broker. */
@NullMarked
package io.covey.api.migration;

import org.jspecify.annotations.NullMarked;
