/** Table engines, one class each. A large engine keeps its details in a package beside this one. */
@NullMarked
package io.millrace.database.table.engine;

import org.jspecify.annotations.NullMarked;
