/** Makes text safe to show or log: masks the secrets in settings and error messages, and escapes control characters. */
@NullMarked
package io.covey.redaction;

import org.jspecify.annotations.NullMarked;
