/** Owns the plumbing of a request: routing to typed handlers, parameter checks, responses and event streams. */
@NullMarked
package io.covey.management.http;

import org.jspecify.annotations.NullMarked;
