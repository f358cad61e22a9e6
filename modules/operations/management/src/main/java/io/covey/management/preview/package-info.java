/** Finds the effect of a change of settings, ACL rules, roles or users before it is made. */
@NullMarked
package io.covey.management.preview;

import org.jspecify.annotations.NullMarked;
