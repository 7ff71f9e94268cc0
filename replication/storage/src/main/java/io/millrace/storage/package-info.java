/** Parts, tables and their replicas. The only module that uses RocksDB. */
@NullMarked
package io.millrace.storage;

import org.jspecify.annotations.NullMarked;
