package io.millrace.ingest.seek;

import io.millrace.coordination.failure.ConflictException;
import io.millrace.coordination.failure.RetriableException;
import io.millrace.coordination.failure.UnknownOutcomeException;
import io.millrace.coordination.ledger.Counters;
import io.millrace.coordination.ledger.Gap;
import io.millrace.coordination.ledger.LedgerKey;
import io.millrace.coordination.ledger.LedgerState;
import io.millrace.coordination.ledger.Ledgers;
import io.millrace.ingest.fetch.LogBounds;
import io.millrace.ingest.source.LogProbe;
import io.millrace.ingest.source.TopicIds;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.ToLongFunction;
import java.util.stream.Collectors;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Seeks in the topics of one table. Owned by one thread. */
public record TableSeek(Ledgers ledgers, String group, TopicIds topicIds, LogProbe probe, InstantSource clock) {
    private static final Logger LOG = LoggerFactory.getLogger(TableSeek.class);
    /** The owner of a ledger that its consumer must take again. */
    public static final String OWNER = "seek";

    /** @param previousOffset empty if the group had no position in this topic */
    public record Moved(String topic, int topicPartition, OptionalLong previousOffset, long nextOffset) {}

    private record Move(LedgerKey key, String topicId, long nextOffset) {}

    /** Whether a seek or a restore has moved the ledger, and no consumer has taken it since. */
    public static boolean isWaiting(LedgerState ledger) {
        return ledger.owner().equals(OWNER) || ledger.isRestored();
    }

    /**
     * Finds and checks all offsets before it moves the first ledger.
     *
     * @param topics the table's topics and patterns
     * @throws UserException the command does not fit the topics, or Kafka or ZooKeeper fails; it says what was moved
     */
    public List<Moved> run(List<String> topics, SeekCommand order) {
        List<Moved> moved = new ArrayList<>();
        try {
            for (Move move : plan(choose(topics, order), order.target())) {
                moved.add(apply(move));
            }
            return moved;
        } catch (KafkaException e) {
            throw new UserException(ErrorCode.NETWORK_ERROR,
                    "The seek failed because Kafka cannot be read: " + e.getMessage() + done(moved), e);
        } catch (RetriableException | ConflictException e) {
            throw new UserException(ErrorCode.KEEPER_EXCEPTION, "The seek failed: " + e.getMessage() + done(moved), e);
        } catch (UnknownOutcomeException e) {
            throw new UserException(ErrorCode.KEEPER_EXCEPTION, "The outcome of the seek is unknown: " + e.getMessage()
                    + ". Check system.kafka_ledger before you repeat it", e);
        }
    }

    private static String done(List<Moved> moved) {
        return moved.isEmpty() ? ". Nothing was moved"
                : ". Already moved: " + moved.stream().map(each -> each.topic() + "-" + each.topicPartition()).toList();
    }

    private List<TopicPartition> choose(List<String> topics, SeekCommand order) {
        if (group.isEmpty()) {
            throw new UserException(ErrorCode.BAD_ARGUMENTS, "kafka_group_name is empty, so the table has no position");
        }
        List<TopicPartition> chosen = probe.partitions(topics).stream().filter(order::covers).toList();
        if (chosen.isEmpty()) {
            throw new UserException(ErrorCode.BAD_ARGUMENTS, "There is no partition"
                    + (order.topicPartition().isPresent() ? " " + order.topicPartition().getAsInt() : "")
                    + order.topic().map(topic -> " of topic " + topic).orElse("") + " in the table's topics " + topics);
        }
        if (chosen.size() > 1 && order.target() instanceof SeekTarget.At) {
            throw new UserException(ErrorCode.BAD_ARGUMENTS,
                    "An offset belongs to one topic partition, but the seek covers "
                            + chosen.size() + ". Name the topic and the partition");
        }
        return chosen;
    }

    private List<Move> plan(List<TopicPartition> partitions, SeekTarget target) {
        // The ids come before the offsets. If a topic is recreated in between, its consumer sees an old id and notices.
        Map<String, String> ids = partitions.stream()
                .map(TopicPartition::topic)
                .distinct()
                .collect(Collectors.toMap(topic -> topic, this::topicId));
        Map<TopicPartition, Long> offsets = offsets(partitions, target);
        String cluster = topicIds.lookupCluster();
        List<Move> moves = new ArrayList<>();
        for (TopicPartition partition : partitions) {
            String id = Objects.requireNonNull(ids.get(partition.topic()));
            Long offset = offsets.get(partition);
            if (offset == null) {
                throw new KafkaException("no offsets of " + partition);
            }
            moves.add(new Move(locate(cluster, partition, id), id, offset));
        }
        return moves;
    }

    private String topicId(String topic) {
        return topicIds.lookup(topic).orElseThrow(() -> new KafkaException("topic " + topic + " was deleted"));
    }

    private Map<TopicPartition, Long> offsets(List<TopicPartition> partitions, SeekTarget target) {
        return switch (target) {
            case SeekTarget.Since(Instant time) -> probe.offsetsAt(partitions, time);
            case SeekTarget.Edge.EARLIEST -> fromBounds(partitions, LogBounds::startOffset);
            case SeekTarget.Edge.LATEST -> fromBounds(partitions, LogBounds::endOffsetExclusive);
            case SeekTarget.At(long offset) -> fromBounds(partitions, log -> {
                if (offset < log.startOffset() || offset > log.endOffsetExclusive()) {
                    throw new UserException(ErrorCode.BAD_ARGUMENTS,
                            "Offset " + offset + " is not in " + partitions.getFirst()
                                    + ": it must be from " + log.startOffset() + " to " + log.endOffsetExclusive());
                }
                return offset;
            });
        };
    }

    private Map<TopicPartition, Long> fromBounds(List<TopicPartition> partitions, ToLongFunction<LogBounds> choice) {
        Map<TopicPartition, Long> offsets = new HashMap<>();
        probe.bounds(partitions).forEach((partition, log) -> offsets.put(partition, choice.applyAsLong(log)));
        return offsets;
    }

    /** Ledgers of an earlier release that may belong to another Kafka cluster are left for a consumer to sort out. */
    private LedgerKey locate(String cluster, TopicPartition partition, String topicId) {
        return ledgers.names()
                .claim(cluster, group, partition.topic(), partition.partition(),
                        ledger -> !TopicIds.areOfTwo(ledger.topicId(), topicId), false)
                .filter(key -> key.equals(key.shared()) || ledgers.read(key).isPresent()
                        || ledgers.read(key.shared())
                                .filter(shared -> shared.value().topicId().equals(topicId))
                                .isEmpty())
                .orElseThrow(() -> new RetriableException(
                        "the ledger of " + partition + " may belong to another Kafka cluster; let the table"
                                + " consume first"));
    }

    private Moved apply(Move move) {
        String token = ledgers.newToken();
        Optional<LedgerState> before = ledgers.move(move.key(), found -> after(found, move, token),
                ledger -> ledger.gaps().stream().anyMatch(gap -> gap.reason().endsWith(mark(token))));
        Moved moved = new Moved(move.key().topic(), move.key().topicPartition(), position(before, move),
                move.nextOffset());
        LOG.info("{}: a seek moved the ledger to offset {}", move.key(), move.nextOffset());
        return moved;
    }

    private static String mark(String token) {
        return " (" + token + ")";
    }

    private static OptionalLong position(Optional<LedgerState> ledger, Move move) {
        return ledger.stream()
                .filter(each -> !TopicIds.areOfTwo(each.topicId(), move.topicId()))
                .filter(each -> !each.owner().equals(LedgerState.UNSTARTED))
                .mapToLong(LedgerState::nextOffset)
                .findFirst();
    }

    private LedgerState after(Optional<LedgerState> found, Move move, String token) {
        long to = move.nextOffset();
        OptionalLong from = position(found, move);
        long missed = Math.max(0, to - from.orElse(to));
        Gap gap = new Gap(to - missed, to,
                "SEEK: moved" + (from.isPresent() ? " from " + from.getAsLong() : "") + " to " + to + mark(token),
                clock.millis());
        if (found.isEmpty()) {
            return new LedgerState(move.topicId(), to, -1, OWNER, 1, Counters.ZERO, List.of(gap), token);
        }
        LedgerState old = found.get().skippedTo(token, gap);
        List<String> former = new ArrayList<>(old.formerTopicIds());
        if (TopicIds.areOfTwo(old.topicId(), move.topicId())) {
            if (former.contains(move.topicId()) || !topicId(move.key().topic()).equals(move.topicId())) {
                throw new KafkaException("the brokers reported an outdated id of topic " + move.key().topic());
            }
            former.add(old.topicId());
        }
        return new LedgerState(move.topicId().equals(TopicIds.UNTOLD) ? old.topicId() : move.topicId(), to, -1, OWNER,
                old.epoch() + 1,
                old.counters(), old.gaps(), token, former, old.shard());
    }
}
