/**
 * Fetching: from brokers to messages, without an object for each of them.
 *
 * <h2>Terms</h2>
 * <i>record batch</i>: what a producer sent at once, checked and compressed together. <i>run</i>: the batches of one topic partition in
 * one fetch response. <i>message</i>: a record, as places in a buffer.
 *
 * <h2>Why not the client's own fetching</h2>
 * Kafka's consumer makes a buffer, a copy and several objects for each record of a compressed batch, and offers no way round it. Here a
 * batch is unpacked at once into memory that the next one uses again, and a record is read where it lies. Connections, security,
 * metadata and fetch sessions are those of Kafka's library. Membership in the group is kept elsewhere.
 *
 * <h2>Idle readers</h2>
 * A fetcher has its own connections, so a busy or stuck table delays no other. When nothing comes, it is closed, and the shared
 * {@link io.millrace.ingest.fetch.IdleLogWatcher} tells when to fetch again.
 *
 * <h2>What happens, all of it in memory</h2>
 * <pre>
 * 1 ask       each broker without a request in flight, for the wanted topic partitions that it leads and that have nothing buffered
 * 2 answer    walk over the batches' headers: where does reading go on? Errors of one topic partition are its own
 * 3 take      one topic partition's run, round-robin; the next request (1) is sent before it is read
 * 4 read      batch by batch: verify the checksum, pass over aborted transactions and control records, unpack, read records
 * </pre>
 *
 * <h2>Guarantees</h2>
 * Messages of a topic partition come in the order of their offsets, none twice, none from before the position. A response to a request from
 * before a seek is not taken. The request carries the leader's epoch and that of the last message read, so that a broker whose log was cut
 * short in between says so (brokers since 2.7; before, {@code EpochCheck} asks); it names the topic by the id it had at the
 * first request after the assignment (brokers since 3.1), so that messages of a topic that was created again are never taken for those of
 * the old one: the offset counts as one that is not in the log, and the caller that seeks must then know which topic it means. A leader
 * that is older than the last message read is not asked as long as that may be a delay of metadata.
 *
 * <h2>When it fails</h2>
 * A broker that does not answer, or leads no longer: metadata are asked for again, then the fetch is repeated. An offset that is not in the
 * log: thrown. A leader that was replaced and does not know it fails nothing; the {@link io.millrace.ingest.fetch.SideChannel} reports the
 * newer one. A damaged batch: thrown; the consumer makes a new client, which asks again from the ledger.
 */
@NullMarked
package io.millrace.ingest.fetch;

import org.jspecify.annotations.NullMarked;
