/** The queue files: stores, copies and deletes the chunks of spilled queues. */
@NullMarked
package io.covey.storage.chunk;

import org.jspecify.annotations.NullMarked;
