/** How the engines for small tables read and change rows: Log, Set, Join, EmbeddedRocksDB, KeeperMap and Redis. */
@NullMarked
package io.millrace.database.table.keyvalue;

import org.jspecify.annotations.NullMarked;
