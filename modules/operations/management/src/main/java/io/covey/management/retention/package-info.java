/** Finds the stored messages that a change of settings would delete, leave behind or send elsewhere (ADR 0053). */
@NullMarked
package io.covey.management.retention;

import org.jspecify.annotations.NullMarked;
