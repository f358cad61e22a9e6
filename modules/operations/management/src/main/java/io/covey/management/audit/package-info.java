/** Owns the audit log of changes. */
@NullMarked
package io.covey.management.audit;

import org.jspecify.annotations.NullMarked;
