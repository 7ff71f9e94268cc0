/**
 * Decides which disk each part belongs on, and has it moved there. {@code storage.mergescheduler} does the move. Nothing here is durable.
 *
 * <h2>Terms</h2>
 * A <i>policy</i> is a list of <i>volumes</i>, and a volume is a list of disks. Every local disk means the data directory. A part is due to
 * move when a rule wants it on a cold disk that it is not on. It is <i>crowded out</i> when it has to make room on a full disk.
 *
 * <h2>A round of the thread</h2>
 * <ul>
 * <li>{@link io.millrace.storage.tier.DiskPressure} chooses the parts that are crowded out, among those of all tables.</li>
 * <li>{@link io.millrace.storage.tier.TierChoice} chooses the due parts that have settled, for each table partition.</li>
 * <li>The executor replica moves them, one at a time.</li>
 * </ul>
 *
 * <h2>Guarantees</h2>
 * Replicas may decide differently, since their configurations and their free space differ. A part still moves once, because a move commits
 * as a merge does. Only a statement brings a part back to the local disk, so a full replica and an empty one do not pass it back and forth.
 */
@NullMarked
package io.millrace.storage.tier;

import org.jspecify.annotations.NullMarked;
