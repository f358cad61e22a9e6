/** The values of rules: their types, comparison and JSON form, and the budget and errors of an evaluation. */
@NullMarked
package io.covey.rules.value;

import org.jspecify.annotations.NullMarked;
