/** Finds the positions of rows in a table's files by their keys, and reads and writes the files that say which rows are deleted. */
@NullMarked
package io.millrace.lake.delete;

import org.jspecify.annotations.NullMarked;
