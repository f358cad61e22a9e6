/** Typed configuration keys, loaded from a file, the environment and the command line. */
@NullMarked
package io.covey.config;

import org.jspecify.annotations.NullMarked;
