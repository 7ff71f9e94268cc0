/**
 * Rewrites plans so that they run faster. {@link io.millrace.sql.rule.Rules} is the pass, and lists its rules in their order.
 *
 * <p>A rewritten plan gives the same rows, in the same order where ORDER BY decides it. It may avoid an error by not computing a value
 * that nobody looks at, but never fails where the plain plan does not. No condition or limit passes a function that counts
 * rows, such as rowNumberInAllBlocks.
 */
@NullMarked
package io.millrace.sql.rule;

import org.jspecify.annotations.NullMarked;
