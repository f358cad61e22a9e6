/** Checks a Helm release against the installed one, in the hook before an upgrade (ADR 0042). */
@NullMarked
package io.covey.cli.kubernetes;

import org.jspecify.annotations.NullMarked;
