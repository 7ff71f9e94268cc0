/**
 * Runs merges and drops, and commits them to the table's log. {@code storage.merge} chooses the parts and makes the rows.
 *
 * <h2>Terms</h2>
 * A merge replaces its <i>sources</i> with one <i>result</i>. The <i>executor</i> is the replica that runs it. Sources are
 * <i>neighbours</i> if no other part of the set lies between them in block order. A <i>repair</i> merges the stand-ins of a part that no
 * live replica has, and replaces that part.
 *
 * <h2>Layout</h2>
 * The version of {@code <table>/structure/<table partition>} rises with every merge and drop in that table partition. Inserts do not
 * touch it: a block number is a log index, so a new part never lands between older ones.
 *
 * <h2>Steps of a merge</h2>
 * <ol>
 * <li>Write the result and record it as prepared.</li>
 * <li>Read the structure version, apply the log to its end, and check that the sources are in the part set and are neighbours.</li>
 * <li>Commit parts-replaced, or parts-dropped for an empty result, expecting that version. If it has moved, go back to step 2.</li>
 * <li>Wait until this replica has applied the entry.</li>
 * </ol>
 *
 * <h2>Steps of an offer</h2>
 * One replica chooses all background merges of a table partition, and gives the larger ones away.
 * <ol>
 * <li>It ranks the live replicas for this merge, and calls those before itself in turn. All of them, if it has no room or thread itself.</li>
 * <li>A replica that has the sources, memory and a free thread makes the merge during the call. A broken call cancels it.</li>
 * <li>If none has committed it, the merge is chosen again, and for a while not offered.</li>
 * </ol>
 *
 * <h2>Steps of a relocation</h2> A <i>relocation</i> moves a part to another disk. It is a replacement with one source, whose result has
 * a new id and the source's rows, blocks, level and data version. So it applies no mutation, and those that were pending stay pending.
 * <ol>
 * <li>Copy the part, chunk by chunk, and record the copy as prepared. A cold copy is uploaded, and its file tail is read back.</li>
 * <li>As step 2 of a merge.</li>
 * <li>Commit parts-replaced, as in a merge.</li>
 * <li>Wait until this replica has applied the entry.</li>
 * </ol>
 * A merge with a cold source uploads its result in its step 1. Background merges take parts of one disk; those of cold parts have their own
 * scheduler and thread.
 *
 * <h2>Steps of a drop</h2>
 * <ol>
 * <li>Read the structure versions, apply the log to its end, and choose the parts.</li>
 * <li>Commit parts-dropped, expecting those versions. If one has moved, go back to step 1.</li>
 * </ol>
 *
 * <h2>Steps of a mutation</h2>
 * A mutation's id is its log index. It is <i>pending</i> for a part whose blocks and <i>data version</i> are all lower. Every merge and
 * repair applies to each part that it reads the pending mutations, and gives the result their data version. So each mutation is applied to
 * a row once. Each replica stores the list of mutations with its part set.
 * <ol>
 * <li>Log the mutation.</li>
 * <li>The executor of a table partition searches each part for rows to change.</li>
 * <li>If there are some, it merges that part alone. If not, it logs the part's new data version. A failure is logged and retried.</li>
 * <li>Each replica waits until the mutation is pending for no part and no stand-in, and then until the old files are deleted.
 * It does not wait for those that a running backup holds.</li>
 * <li>It logs that. The mutation is done when all replicas have. Only then can it leave the list.</li>
 * </ol>
 * A kill logs the blocks that have not had the mutation, so a repair still applies it to the others. Kills, and merges that apply
 * a mutation, expect the version of {@code <table>/structure/_mutations}: no merge applies a mutation after its kill.
 *
 * <h2>Guarantees</h2>
 * A part leaves the set once: of two merges or drops that want it, one commits. Only the structure version ensures this; the choice of
 * the executor just saves work. A replica deletes a source only when it has the result, so rows stay on every disk that showed them.
 * A merge first waits, for a limited time, until another live replica has all sources and so could repair the result. A cold result needs no
 * such replica, and is never repaired.
 *
 * <p>While a job reads the table, merges and drops check its cursor in the log head. No merge joins parts that it has read with others, and
 * those of its present round are not replaced.
 *
 * <h2>After a crash</h2>
 * Unfinished files are deleted at startup. The log decides whether a prepared result is kept, as for the parts of an insert, also when the
 * outcome of step 3 is unknown. Nothing else is durable: the merge is chosen again.
 */
@NullMarked
package io.millrace.storage.mergescheduler;

import org.jspecify.annotations.NullMarked;
