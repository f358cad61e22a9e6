/** The usage of tenants, and their fair shares of a limit. */
@NullMarked
package io.covey.bucket.tenant;

import org.jspecify.annotations.NullMarked;
