/** The parameters and the result that all destructive routes have in common. */
@NullMarked
package io.covey.api.confirm;

import org.jspecify.annotations.NullMarked;
