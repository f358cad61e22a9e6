/** File access behind an interface that tests can replace, and the space reserved for a full disk. */
@NullMarked
package io.covey.storage.disk;

import org.jspecify.annotations.NullMarked;
