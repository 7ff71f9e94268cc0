/** SYSTEM commands. Those for refreshable views are in {@code database.refresh}, and the server adds those for its configuration. */
@NullMarked
package io.millrace.database.statement.system;

import org.jspecify.annotations.NullMarked;
