/** Dictionaries: their definitions, and the rows that they load from a table or a file. */
@NullMarked
package io.millrace.database.table.dictionary;

import org.jspecify.annotations.NullMarked;
