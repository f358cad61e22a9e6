/** The values of a recall: which messages it selects, and what it has counted. */
@NullMarked
package io.covey.bucket.model.recall;

import org.jspecify.annotations.NullMarked;
