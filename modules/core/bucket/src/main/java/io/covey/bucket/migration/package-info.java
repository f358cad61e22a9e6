/** Stores the sessions and retained messages of another broker, and how far each import has come. */
@NullMarked
package io.covey.bucket.migration;

import org.jspecify.annotations.NullMarked;
