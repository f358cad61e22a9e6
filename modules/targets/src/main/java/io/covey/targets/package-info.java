@NullMarked
package io.covey.targets;

import org.jspecify.annotations.NullMarked;
