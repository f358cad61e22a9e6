/** Stores delayed messages until they are due. */
@NullMarked
package io.covey.bucket.delayed;

import org.jspecify.annotations.NullMarked;
