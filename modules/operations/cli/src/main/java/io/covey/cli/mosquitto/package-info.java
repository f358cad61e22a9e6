/** Owns the import of a Mosquitto configuration. */
@NullMarked
package io.covey.cli.mosquitto;

import org.jspecify.annotations.NullMarked;
