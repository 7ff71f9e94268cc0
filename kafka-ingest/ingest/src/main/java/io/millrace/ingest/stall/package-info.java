/**
 * The last net: finds topic partitions that stand still, whatever the cause, and those that the group has given to nobody.
 *
 * <p>Nothing here trusts a consumer to be alive or right. The topic partitions and their ends come from a survey of several brokers, and
 * the owners from the group's coordinator. Of a consumer only the offsets count that it has shown last.
 *
 * <p>Each node answers for the topic partitions that it has, and for those that nobody has. One that another member has is that member's
 * business, because it may be paused there.
 */
@NullMarked
package io.millrace.ingest.stall;

import org.jspecify.annotations.NullMarked;
