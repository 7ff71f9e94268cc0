/**
 * Cells on several shards. A keyed stream with deletes runs through Distributed tables while shards come and go and faults fire.
 * {@code ChangeHistory} knows what was sent, and {@code ShardReader} compares each answer with it.
 */
@NullMarked
package io.millrace.clustertests.shard;

import org.jspecify.annotations.NullMarked;
