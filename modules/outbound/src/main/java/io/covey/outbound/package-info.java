@NullMarked
package io.covey.outbound;

import org.jspecify.annotations.NullMarked;
