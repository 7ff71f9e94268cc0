/** Dictionaries: their definitions, and the rows that they load from a table, a file or a URL. */
@NullMarked
package io.millrace.database.table.dictionary;

import org.jspecify.annotations.NullMarked;
