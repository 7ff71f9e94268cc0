/**
 * What the engines of the MergeTree family do with rows that have the same sorting key. Inserts, merges and FINAL use the same rules.
 * A rule accepts every row that can be in a part, so that no data can stop the merges of a table.
 */
@NullMarked
package io.millrace.database.table.mergetree.variant;

import org.jspecify.annotations.NullMarked;
