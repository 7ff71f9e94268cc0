/** Hash algorithms, bit for bit as ClickHouse has them. */
@NullMarked
package io.millrace.values.hash;

import org.jspecify.annotations.NullMarked;
