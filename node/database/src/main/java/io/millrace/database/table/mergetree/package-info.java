/** Tables of the MergeTree family: what their definition means, the keys of their rows, and how queries read their parts. */
@NullMarked
package io.millrace.database.table.mergetree;

import org.jspecify.annotations.NullMarked;
