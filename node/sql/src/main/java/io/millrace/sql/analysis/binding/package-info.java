/** Turns written expressions into typed ones: names, calls, lambdas, IN and asterisks. */
@NullMarked
package io.millrace.sql.analysis.binding;

import org.jspecify.annotations.NullMarked;
