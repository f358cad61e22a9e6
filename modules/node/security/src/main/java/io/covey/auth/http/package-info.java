/** Authentication by an HTTP service. */
@NullMarked
package io.covey.auth.http;

import org.jspecify.annotations.NullMarked;
