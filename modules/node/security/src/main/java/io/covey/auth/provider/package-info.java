/** The interface of an authentication provider, and the threads, caches and response parsing that providers share. */
@NullMarked
package io.covey.auth.provider;

import org.jspecify.annotations.NullMarked;
