/** Owns the authentication and authorization of management requests. */
@NullMarked
package io.covey.management.access;

import org.jspecify.annotations.NullMarked;
