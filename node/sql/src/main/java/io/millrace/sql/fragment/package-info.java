/**
 * The part of a plan that shards run, and their answers, as messages.
 *
 * <h2>Terms</h2>
 * A <i>fragment</i> is the part of the initiator's plan below an {@link io.millrace.sql.plan.ExchangeNode}. A step or an expression is
 * <i>portable</i> if a shard can make the very same of what is written of it.
 *
 * <h2>Layout</h2>
 * <pre>
 * fragment  as ColumnBytes: numbers:Int64  texts:String  value...
 * numbers   version  countsRowsBeforeLimit  step
 * answer    columns: header:Int64  column...
 * header    rowCount  rowsBeforeLimit  encodedBytes
 * </pre>
 *
 * {@link io.millrace.sql.fragment.FragmentWriter} shows the order of the fields. Each is the next number, text or value. What occurs
 * twice is written once, and then referred to. The version of a fragment is also that of its answers, and of the states in them. A large
 * batch is encoded, and comes in several answers of bytes; {@code encodedBytes} is 0 for any other.
 *
 * <h2>Steps</h2>
 * <ol>
 * <li>The initiator plans the query as over one table, and applies its rules. Subqueries after IN and scalar subqueries are values by then.
 * <li>It cuts the plan above each scan of a spread table, as high as steps are portable and can be divided.
 * <li>Each shard binds the fragment over its own table, applies the rules again, and runs it.
 * <li>The initiator takes batches as they come, in turn if they have groups, or merges them if they are sorted.
 * </ol>
 *
 * <h2>Guarantees</h2>
 * A call travels as its {@link io.millrace.sql.expression.CallOrigin}. One without an origin, such as {@code dictGet} or a correlated
 * subquery, stays on the initiator. So does a function that looks at other rows. While a shard has a node of the previous release,
 * so do the {@link io.millrace.sql.expression.ChangedCalls}. Where the plan is split never changes the answer.
 *
 * <h2>After a crash</h2>
 * Nothing is stored.
 */
@NullMarked
package io.millrace.sql.fragment;

import org.jspecify.annotations.NullMarked;
