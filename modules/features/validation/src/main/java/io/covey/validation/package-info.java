/** Validates the content of messages with JSON Schemas and SQL conditions, in bounded work on the event loops. */
@NullMarked
package io.covey.validation;

import org.jspecify.annotations.NullMarked;
