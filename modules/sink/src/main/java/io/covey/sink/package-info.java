@NullMarked
package io.covey.sink;

import org.jspecify.annotations.NullMarked;
