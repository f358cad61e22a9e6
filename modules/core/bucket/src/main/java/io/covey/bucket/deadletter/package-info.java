/** Owns the dead letter that holds an MQTT message, as bridges and validations store it, and its limits. */
@NullMarked
package io.covey.bucket.deadletter;

import org.jspecify.annotations.NullMarked;
