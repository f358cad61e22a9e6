/** Owns the reasons for which a publish waits, and the barriers that keep the order of one client's packets. */
@NullMarked
package io.covey.broker.waiting;

import org.jspecify.annotations.NullMarked;
