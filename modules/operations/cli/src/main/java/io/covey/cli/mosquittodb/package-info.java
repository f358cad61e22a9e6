/** Reads a mosquitto.db, and loads its sessions and retained messages into a running cluster. */
@NullMarked
package io.covey.cli.mosquittodb;

import org.jspecify.annotations.NullMarked;
