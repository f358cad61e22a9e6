/** Owns the commands that inspect and change a running cluster through the REST API. */
@NullMarked
package io.covey.cli.operator;

import org.jspecify.annotations.NullMarked;
