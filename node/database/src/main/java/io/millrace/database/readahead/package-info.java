/** Lets idle cores read, filter and compute the next granules of a query. */
@NullMarked
package io.millrace.database.readahead;

import org.jspecify.annotations.NullMarked;
