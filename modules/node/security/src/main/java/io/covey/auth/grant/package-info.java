/** What a caller of the management port may do. */
@NullMarked
package io.covey.auth.grant;

import org.jspecify.annotations.NullMarked;
