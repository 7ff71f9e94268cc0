/** Where a table lies: its files, and the directory or REST catalog that orders its versions. */
@NullMarked
package io.millrace.lake.place;

import org.jspecify.annotations.NullMarked;
