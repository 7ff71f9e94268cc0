/** Runs query plans. {@link io.millrace.sql.operator.Operator#open} makes an operator of each node, which pulls batches from those below. */
@NullMarked
package io.millrace.sql.operator;

import org.jspecify.annotations.NullMarked;
