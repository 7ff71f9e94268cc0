/**
 * Reads the source database of a mirror: its catalog, its rows by their keys, and how far its log has come. It writes nothing there, and each
 * statement is a transaction of its own. It knows no mirror. Columns and values are described as Debezium would send them.
 */
@NullMarked
package io.millrace.pipelines.source;

import org.jspecify.annotations.NullMarked;
