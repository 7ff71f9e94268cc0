/**
 * The safety net: finds stalled topic partitions, whatever the cause, and those that the group has given to nobody.
 *
 * <p>Nothing here trusts a consumer to be alive or right. The topic partitions and their ends come from polling several brokers, and
 * the owners from the group's coordinator. Only a consumer's last reported offsets are used.
 *
 * <p>Each node is responsible for the topic partitions that it has, and for those that nobody has. One that another member has is left to
 * that member, because it may be paused there.
 */
@NullMarked
package io.millrace.ingest.stall;

import org.jspecify.annotations.NullMarked;
