/** Owns the bug report: what each node contributes to it, and the archive for the whole cluster. */
@NullMarked
package io.covey.management.report;

import org.jspecify.annotations.NullMarked;
