/** The sources and numbers of deduplication ids. They are stored and sent to other nodes, so they must not change. */
@NullMarked
package io.covey.bucket.numbering;

import org.jspecify.annotations.NullMarked;
