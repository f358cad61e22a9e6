/** Describes the data of another broker, as commands carry it. */
@NullMarked
package io.covey.bucket.model.migration;

import org.jspecify.annotations.NullMarked;
