/** The CPU time of scalar functions, beside ClickHouse. */
@NullMarked
package io.millrace.jmh.function;

import org.jspecify.annotations.NullMarked;
