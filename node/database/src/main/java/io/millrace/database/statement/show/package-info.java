/** SHOW, DESCRIBE and EXISTS. */
@NullMarked
package io.millrace.database.statement.show;

import org.jspecify.annotations.NullMarked;
