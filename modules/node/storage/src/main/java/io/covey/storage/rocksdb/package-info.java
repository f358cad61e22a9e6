/** Every use of RocksDB, behind interfaces that tests can replace. */
@NullMarked
package io.covey.storage.rocksdb;

import org.jspecify.annotations.NullMarked;
