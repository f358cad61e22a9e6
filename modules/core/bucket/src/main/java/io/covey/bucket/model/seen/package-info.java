/** Describes a client's last connection, as commands and results carry it. */
@NullMarked
package io.covey.bucket.model.seen;

import org.jspecify.annotations.NullMarked;
