package io.millrace.database.system;

import io.millrace.catalog.definition.TableEntry;
import io.millrace.coordination.ledger.Counters;
import io.millrace.coordination.ledger.Gap;
import io.millrace.coordination.ledger.LedgerKey;
import io.millrace.coordination.ledger.LedgerState;
import io.millrace.ingest.consume.ConsumerStatus;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** {@code system.kafka_consumers} and {@code system.kafka_ledger}. */
final class KafkaTables {
    private static final Disclosure CONSUMERS = Disclosure.GRANTED.rowsOfTables()
            .withholding("exceptions.time exceptions.text state_reason", Disclosure::mayReadConsumerErrors);
    private static final Instant NEVER = Instant.EPOCH;

    private KafkaTables() {}

    static RowTable consumers(NodeFacts node) {
        return new RowTable("kafka_consumers", CONSUMERS, """
                database String
                table String
                consumer_id String
                assignments.topic Array(String)
                assignments.partition_id Array(Int32)
                assignments.current_offset Array(Int64)
                assignments.intent_size Array(Nullable(UInt64))
                assignments.committed_offset Array(Int64)
                assignments.lag Array(Nullable(Int64))
                assignments.state Array(String)
                assignments.epoch Array(Int64)
                exceptions.time Array(DateTime)
                exceptions.text Array(String)
                state String
                state_reason String
                last_poll_time DateTime
                num_messages_read UInt64
                num_rows_read UInt64
                last_commit_time DateTime
                num_commits UInt64
                num_rows_committed UInt64
                num_messages_skipped UInt64
                num_offsets_lost UInt64
                last_rebalance_time DateTime
                num_rebalance_revocations UInt64
                num_rebalance_assignments UInt64
                is_currently_used UInt8
                last_used DateTime64(6)
                rdkafka_stat String
                assignments.lag_messages Array(Nullable(Int64))
                assignments.lag_seconds Array(Nullable(Float64))
                assignments.retention_left_seconds Array(Nullable(Float64))
                num_dates_changed UInt64
                """, (sink, scan) -> node.consumers().forEach(c -> row(c, InstantSource.system().millis(), sink)));
    }

    static RowTable ledger(NodeFacts node) {
        return new RowTable("kafka_ledger", Disclosure.GRANTED.rowsOfUnfilteredTables(), """
                database String
                table String
                kafka_cluster String
                group_name String
                topic String
                topic_id String
                partition Int32
                next_offset Int64
                consumed UInt64
                inserted UInt64
                filtered UInt64
                skipped UInt64
                dead_lettered UInt64
                gap UInt64
                owner String
                epoch Int64
                gaps.time Array(DateTime)
                gaps.first_offset Array(Int64)
                gaps.next_offset Array(Int64)
                gaps.reason Array(String)
                shard String
                repeated UInt64
                """, (sink, scan) -> node.catalog().tables().forEach(table -> {
            scan.context().checkRunning();
            node.ledgers(table).forEach((key, ledger) -> ledgerRow(table, key, ledger, sink));
        }));
    }

    private static void ledgerRow(TableEntry table, LedgerKey key, LedgerState ledger, RowSink sink) {
        Counters n = ledger.counters();
        List<Gap> gaps = ledger.gaps();
        sink.row(table.database(), table.name().name(), key.cluster(), key.group(), key.topic(), ledger.topicId(),
                key.topicPartition(), ledger.nextOffset(), n.consumed(), n.inserted(), n.filtered(), n.skipped(),
                n.deadLettered(), n.gap(), ledger.owner(), ledger.epoch(),
                gaps.stream().map(gap -> Instant.ofEpochMilli(gap.recordedAtMs())).toList(),
                gaps.stream().map(Gap::firstOffset).toList(), gaps.stream().map(Gap::endOffsetExclusive).toList(),
                gaps.stream().map(Gap::reason).toList(), ledger.shard(), n.repeated());
    }

    private static void row(ConsumerStatus c, long nowMs, RowSink sink) {
        var a = c.assignedAndUnowned();
        ConsumerStatus.Counts n = c.counts();
        sink.row(c.database(), c.table(), c.consumerId(), a.stream().map(ConsumerStatus.Assignment::topic).toList(),
                a.stream().map(ConsumerStatus.Assignment::topicPartition).toList(),
                a.stream().map(ConsumerStatus.Assignment::nextOffset).toList(),
                a.stream().map(x -> (Object) null).toList(),
                a.stream().map(x -> x.committedOffset().orElse(-1)).toList(),
                a.stream().map(x -> x.lag().isPresent() ? (Object) x.lag().getAsLong() : null).toList(),
                a.stream().map(x -> x.phase().name()).toList(),
                a.stream().map(ConsumerStatus.Assignment::epoch).toList(),
                c.exceptions().stream().map(ConsumerStatus.ExceptionEntry::time).toList(),
                c.exceptions().stream().map(ConsumerStatus.ExceptionEntry::text).toList(), c.state().name(),
                c.stateReason(),
                orNever(c.lastPollTime()), n.messagesRead(), n.rowsRead(), orNever(c.lastCommitTime()),
                n.blocksCommitted(),
                n.rowsCommitted(), n.messagesSkipped(), n.offsetsLost(), orNever(c.lastRebalanceTime()),
                n.rebalanceRevocations(),
                n.rebalanceAssignments(), 1, orNever(c.lastUsed()), "",
                a.stream().map(x -> x.standing().lagMessages().orElse(null)).toList(),
                a.stream().map(x -> x.standing().lagSeconds(nowMs).orElse(null)).toList(),
                a.stream().map(x -> x.standing().retentionLeftSeconds(nowMs).orElse(null)).toList(), n.datesChanged());
    }

    private static Instant orNever(@Nullable Instant time) {
        return Objects.requireNonNullElse(time, NEVER);
    }
}
