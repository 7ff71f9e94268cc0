/** Takes the plan of a view's query apart, and refuses a query that rounds cannot keep current. Nothing here reads a row. */
@NullMarked
package io.millrace.incremental.shape;

import org.jspecify.annotations.NullMarked;
