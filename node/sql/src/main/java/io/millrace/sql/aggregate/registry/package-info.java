/** The list of all aggregate functions: binds them by name, and provides them to column types and to table engines. */
@NullMarked
package io.millrace.sql.aggregate.registry;

import org.jspecify.annotations.NullMarked;
