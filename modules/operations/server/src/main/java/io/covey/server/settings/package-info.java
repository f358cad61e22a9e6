/** Turns the configuration into the settings of each module, and checks the keys against each other. */
@NullMarked
package io.covey.server.settings;

import org.jspecify.annotations.NullMarked;
