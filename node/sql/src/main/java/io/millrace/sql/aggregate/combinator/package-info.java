/** The suffixes that make one aggregate function of another, and the skipping of NULLs. */
@NullMarked
package io.millrace.sql.aggregate.combinator;

import org.jspecify.annotations.NullMarked;
