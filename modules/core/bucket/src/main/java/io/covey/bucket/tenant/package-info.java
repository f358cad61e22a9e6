/** The usage of tenants, their fair shares of a limit, and the dead letters that their purges move. */
@NullMarked
package io.covey.bucket.tenant;

import org.jspecify.annotations.NullMarked;
