/** Authorization: ACL rules in the formats of Covey and of other brokers. */
@NullMarked
package io.covey.access;

import org.jspecify.annotations.NullMarked;
