/** Owns the diagnosis of why a client cannot connect or misses messages. */
@NullMarked
package io.covey.management.diagnosis;

import org.jspecify.annotations.NullMarked;
