/**
 * Rules in EMQX's SQL dialect, their output rows, and {@code ${...}} templates. The module is pure: it uses no I/O,
 * clock or randomness of its own.
 */
@NullMarked
package io.covey.rules;

import org.jspecify.annotations.NullMarked;
