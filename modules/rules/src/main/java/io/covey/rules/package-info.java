@NullMarked
package io.covey.rules;

import org.jspecify.annotations.NullMarked;
