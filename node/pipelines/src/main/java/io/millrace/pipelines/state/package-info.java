/**
 * {@code system.kafka_pipelines} and its history: what each Kafka table does in the whole cluster, and what is wrong with it.
 *
 * <h2>Terms</h2>
 * A <i>pipeline</i> is a Kafka table with its <i>flow</i>, the views and tables that its rows reach. A node's <i>share</i> of it is what
 * the consumers of that node do. A node that is stopped or answers too late is unreachable. A <i>step</i> is ten seconds of Unix time,
 * so the steps of all nodes line up.
 *
 * <h2>Layout</h2>
 * A call of the service {@code pipelines} has an empty question and a {@code NodeShares} as its answer. One of {@code pipeline-history} has
 * ids of tables, and a {@code Trace} for each as its answer. A change of these bytes needs a new name of the service.
 *
 * <h2>Steps</h2>
 * <ol>
 * <li>At each step, every node notes the rate and the lag of its shares ({@code ShareHistory}). Nothing else runs while nobody asks.
 * <li>The node that gets a query asks all live nodes at once ({@code NodePoll}). They answer from memory, whoever the user is.
 * <li>It adds the shares up ({@code PipelineFacts}), judges them ({@code Diagnosis}), and leaves out what the user may not see.
 * </ol>
 *
 * <h2>Guarantees</h2>
 * An unreachable node is named in every row. No request to ZooKeeper is made for a pipeline.
 *
 * <h2>After a crash</h2>
 * Nothing is durable: the history lacks the share of a node for the time before its start.
 */
@NullMarked
package io.millrace.pipelines.state;

import org.jspecify.annotations.NullMarked;
