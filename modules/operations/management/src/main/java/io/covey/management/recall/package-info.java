/** The route that recalls queued messages. */
@NullMarked
package io.covey.management.recall;

import org.jspecify.annotations.NullMarked;
