/**
 * Tables of the MergeTree family on one node.
 *
 * <h2>Terms</h2>
 * The <i>part set</i> is what the table's log says there is; a part of it is <i>local</i> or <i>known</i>. <i>Visible</i> are the local
 * ones and the stand-ins. A <i>stand-in</i> is a part that the log has replaced, kept while the part of the set that covers its blocks is
 * only known. Stand-ins cover that part <i>wholly</i> if their lineages add up to its lineage ({@link PartCover}). A <i>hole</i> is the
 * block range of a visible part whose bytes were damaged or lost. It lasts while a known part overlaps it, so it outlives merges and
 * mutations of other replicas. That part is <i>absent</i>, unless stand-ins cover it wholly; so is a cold part without its file tail. A
 * <i>snapshot</i> is the list of visible parts at one moment. A <i>table partition</i> is a value of PARTITION BY, named by its id
 * ({@link PartitionIds}).
 *
 * <h2>Steps of an insert</h2>
 * The numbers are those of the {@linkplain io.millrace.coordination.commit commit}.
 * Step 1 is {@link TableStorage#prepare}: split the rows by table partition, sort, write, take in, record as prepared. In step 3 the caller
 * writes the facts to the logs. In step 4 the thread that applies a table's log commits a {@link PartSetChange} that adds
 * the parts: prepared ones become local and visible, in one durable batch with the applied index.
 *
 * <h2>Guarantees</h2>
 * A change is durable before it is visible, and visible all at once. A snapshot's parts can be read until it is closed, whatever
 * happens to the table. A part becomes local in the same change that removes its stand-ins, so no snapshot has both or neither.
 * The hole of an overwritten part reaches over all new parts. An overwrite by several parts leaves one too if no old part is here.
 * A hole is recorded in the batch that takes the bytes away (the space {@code holes}: the part's record under {@code <table>/<part>}).
 * So a snapshot has every row of the set that an earlier one had, or names its part as absent.
 *
 * <p>An overwrite may have several results. The old parts stand in for the first, and their records name the last block of all. The fetched
 * parts up to that block become local together, also if they were merged meanwhile. If one is dropped or made here before that, queries
 * stay with the snapshot from before ({@link PendingSwap}). So they do after a clone.
 *
 * <h2>After a crash</h2>
 * {@link TableStorage#open} finds the part set as it was last committed. {@link TableStorage#prepared} lists what was prepared:
 * the caller looks each up in the log, then adds or discards it.
 */
@NullMarked
package io.millrace.storage.table;

import org.jspecify.annotations.NullMarked;
