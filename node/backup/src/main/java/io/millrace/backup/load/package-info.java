/**
 * Fills the staged tables of a RESTORE with the rows of a backup, and adds such rows to tables that stay.
 *
 * <h2>Terms</h2>
 * The <i>coordinator</i> has the statement. The <i>loader</i> of a shard is one of its live replicas. A table that stays has a staged
 * <i>twin</i>, which is loaded like any other and dropped afterwards. The <i>participant</i> of a shard has the twin's rows as prepared
 * <i>copies</i> in the table that stays.
 *
 * <h2>Layout</h2>
 * Nothing is durable but ordinary parts, log entries and placements. {@link io.millrace.backup.load.LoadMessage} has the calls.
 *
 * <h2>Steps</h2>
 * <ol>
 * <li>The coordinator writes the placements and the rows of KeeperMap tables, and calls the loaders.</li>
 * <li>A loader reads each file and copies its chunks into a part of the staged table. If the part lacks mutations, it applies them.</li>
 * <li>It commits the parts in their order, one shard of the backup after the other.</li>
 * <li>Each live replica waits until it has all parts, and counts their rows.</li>
 * <li>For tables that stay: each participant prepares the copies.</li>
 * <li>Each participant answers with its log entries and fence token. The coordinator sends them with the DDL entry that publishes the
 * restore, in one transaction. After a conflict, this step is done again.</li>
 * <li>The participants apply their logs, and the other replicas fetch the copies.</li>
 * </ol>
 *
 * <h2>Guarantees</h2>
 * Nothing is visible before the transaction of step 6, and all of it after. No load is repeated, so no row is doubled. No view, quota of
 * parts or deduplication sees the rows.
 *
 * <h2>After a crash</h2>
 * If a loader, a participant or the coordinator is lost before that transaction, the restore fails, and what is staged is dropped. A
 * participant whose call breaks raises its fence, and lets its log decide about the copies. Another replica that is lost fetches the parts
 * when it is back.
 */
@NullMarked
package io.millrace.backup.load;

import org.jspecify.annotations.NullMarked;
