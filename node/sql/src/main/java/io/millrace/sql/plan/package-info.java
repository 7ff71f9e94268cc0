/** Query plans as data: a tree of immutable nodes. The package {@code operator} runs them. */
@NullMarked
package io.millrace.sql.plan;

import org.jspecify.annotations.NullMarked;
