/** The password hash formats of Covey and of other brokers. */
@NullMarked
package io.covey.auth.hash;

import org.jspecify.annotations.NullMarked;
