/** The statements that create, change and explain incremental views, and the notice that points to them. */
@NullMarked
package io.millrace.incremental.statement;

import org.jspecify.annotations.NullMarked;
