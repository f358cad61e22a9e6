/** Replaces the weak password hashes of stored users at their first use, without changing their passwords. */
@NullMarked
package io.covey.auth.rehash;

import org.jspecify.annotations.NullMarked;
