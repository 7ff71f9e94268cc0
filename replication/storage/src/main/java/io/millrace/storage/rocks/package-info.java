/**
 * The medium used in production: a directory with one RocksDB. This is the only user of RocksDB. The package {@code storage.store}
 * describes the layout.
 */
@NullMarked
package io.millrace.storage.rocks;

import org.jspecify.annotations.NullMarked;
