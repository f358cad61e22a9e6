/** Owns the options and the output with which {@code covey groups} rewinds a group. */
@NullMarked
package io.covey.cli.groups;

import org.jspecify.annotations.NullMarked;
