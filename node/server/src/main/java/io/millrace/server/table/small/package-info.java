/** How the engines for small tables read and change rows: Log, Set, Join, EmbeddedRocksDB, KeeperMap, Redis, Buffer and Distributed. */
@NullMarked
package io.millrace.server.table.small;

import org.jspecify.annotations.NullMarked;
