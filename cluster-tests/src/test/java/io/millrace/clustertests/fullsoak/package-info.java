/**
 * All features at once, under random faults: two shards of two replicas with TLS and rights, a keyed and a plain topic, cold storage,
 * output to Kafka and Iceberg, scheduled backups and dashboards.
 *
 * <h2>Steps</h2>
 * <ol>
 * <li>Faults that are drawn from the seed strike one after the other, while the load runs. Some phases also have a rebalance.
 * <li>The load pauses. Every target is compared with what was sent, and what the cluster uses must be within its bounds.
 * <li>When the time is over, the cluster is destroyed. A scheduled backup is restored into an empty one, which is compared too.
 * </ol>
 */
@NullMarked
package io.millrace.clustertests.fullsoak;

import org.jspecify.annotations.NullMarked;
