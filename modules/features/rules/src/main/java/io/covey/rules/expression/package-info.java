/** Evaluates expressions on the input of a rule: field paths, operators and the built-in functions. */
@NullMarked
package io.covey.rules.expression;

import org.jspecify.annotations.NullMarked;
