/**
 * RESTORE: all of it shows at once, or nothing does.
 *
 * <h2>Terms</h2>
 * The <i>restorer</i> is the node that has the statement. <i>Staged</i> definitions are in every node's catalog, apart from the others: no
 * statement finds them, nothing consumes or merges for them, and only those that store rows are open. To <i>publish</i> is to put them in
 * the place of those that have their names. A <i>scratch</i> table is staged only so that its rows can be added to a table that stays.
 *
 * <h2>Layout</h2>
 * No znode of its own. The steps are entries of the DDL log ({@link io.millrace.catalog.definition.StagingStep}), and what is staged is a
 * part of the catalog, and so of its snapshot.
 *
 * <h2>Steps</h2>
 * <ol>
 * <li>Ask all live nodes for their rows and their free space, and plan. {@code dry_run} and every refusal end here.</li>
 * <li>Stage the definitions, in batches. Wait until all live nodes have opened them.</li>
 * <li>Load the rows.</li>
 * <li>Hold the Kafka tables whose offsets change, or that feed a table which changes. Wait until no live node consumes them.</li>
 * <li>Plan again on the newest catalog, and give up if the plan differs. Then one transaction logs the publishing entry, sets the ledgers,
 * and adds rows to the tables that stay. If any statement was logged since that catalog, the transaction fails and the step repeats.</li>
 * <li>Wait until all live nodes have applied the entry, and have the parts.</li>
 * </ol>
 *
 * <h2>Guarantees</h2>
 * The entry of step 5 follows the very catalog that was checked, so no node refuses it, and ledgers never change without their tables.
 * Between 4 and 5 nobody commits for a held table: a node that was unreachable holds its blocks until it has applied the log, and then its
 * ledgers have other versions.
 *
 * <h2>After a crash</h2>
 * Before the transaction of step 5, nothing shows. Any node that sees the restorer's process gone logs a discard, which drops what is
 * staged and ends the hold; a restorer that was only paused then fails at step 5. After the transaction every node applies the entry,
 * whoever crashes. After a lost reply the restorer raises its fence and looks for the entry's token.
 */
@NullMarked
package io.millrace.backup.restore;

import org.jspecify.annotations.NullMarked;
