/** What every engine needs to make sense of a catalog entry: columns and their defaults, macros, and the services of the node. */
@NullMarked
package io.millrace.database.table.definition;

import org.jspecify.annotations.NullMarked;
