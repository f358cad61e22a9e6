/** Keeps the owners of client ids without a session, and of ended groups with dead letters (ADR 0045). */
@NullMarked
package io.covey.bucket.owner;

import org.jspecify.annotations.NullMarked;
