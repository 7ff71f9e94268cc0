package io.millrace.pipelines.state;

import io.millrace.ingest.consume.ConsumerState;
import io.millrace.ingest.consume.PartitionPhase;
import io.millrace.ingest.settings.TopicPattern;
import io.millrace.pipelines.state.PipelineVerdict.Action;
import io.millrace.pipelines.state.PipelineVerdict.Severity;
import io.millrace.pipelines.state.PipelineVerdict.State;
import io.millrace.sql.syntax.SqlText;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Collectors;

/** Picks the most important finding about a pipeline. Pure. */
final class Diagnosis {
    /** Beyond two flush intervals, for which a message may wait in any case. */
    private static final Duration TOLERATED_LAG = Duration.ofMinutes(1);
    private static final Duration TOLERATED_OUTBOX_DELAY = Duration.ofMinutes(1);
    /** A retry resolves most errors of a lake or a topic. */
    private static final Duration TOLERATED_OUTBOX_ERROR = Duration.ofSeconds(5);

    /** The first that finds something decides. A cause comes before what follows from it, and what stops reading before what does not. */
    private static final List<Function<PipelineFacts, Optional<PipelineVerdict>>> RULES = List.of(
            Diagnosis::stoppingFlaw,
            Diagnosis::hinderedNode, Diagnosis::brokers, Diagnosis::pause, Diagnosis::lostOffset,
            Diagnosis::brokenMessage,
            Diagnosis::waitingPartition, Diagnosis::fullLake, Diagnosis::failingBlock, Diagnosis::stall,
            Diagnosis::unreadTopic,
            Diagnosis::lag,
            Diagnosis::failingLink, Diagnosis::start, Diagnosis::lateLake, Diagnosis::outbox, Diagnosis::anyFlaw,
            Diagnosis::letters,
            Diagnosis::nodesAway, Diagnosis::heldBack);

    private Diagnosis() {}

    static PipelineVerdict of(PipelineFacts facts) {
        for (Function<PipelineFacts, Optional<PipelineVerdict>> rule : RULES) {
            Optional<PipelineVerdict> found = rule.apply(facts);
            if (found.isPresent()) {
                return found.get();
            }
        }
        return PipelineVerdict.WELL;
    }

    private static Optional<PipelineVerdict> stoppingFlaw(PipelineFacts facts) {
        return anyFlaw(facts).filter(verdict -> verdict.state() != State.RUNNING);
    }

    private static Optional<PipelineVerdict> anyFlaw(PipelineFacts facts) {
        return facts.flaw().map(flaw -> FlawVerdicts.of(flaw, facts.table()));
    }

    private static Optional<PipelineVerdict> hinderedNode(PipelineFacts facts) {
        if (facts.hindered().isEmpty()) {
            return Optional.empty();
        }
        List<String> cutOff = nodesThatAre(NodeShares.Condition.WITHOUT_ZOOKEEPER, facts).stream()
                .filter(node -> facts.consumers().isEmpty()
                        || facts.consumers().stream().anyMatch(each -> each.node().equals(node)))
                .toList();
        if (!cutOff.isEmpty()) {
            return Optional.of(PipelineVerdict.of(State.STALLED, Severity.ERROR,
                    "Nothing can be committed on " + nodes(cutOff) + ", since ZooKeeper cannot be reached.",
                    "Restore ZooKeeper, or the network to it. Kafka keeps the messages meanwhile."));
        }
        if (!facts.consumers().isEmpty()) {
            return Optional.empty(); // the other nodes have taken over
        }
        Optional<PipelineVerdict> link = failingLink(facts);
        if (link.isPresent()) {
            return link;
        }
        List<String> rescued = nodesThatAre(NodeShares.Condition.IN_RESCUE_MODE, facts);
        return Optional.of(rescued.isEmpty()
                ? PipelineVerdict.of(State.PAUSED, Severity.WARNING,
                        "Nothing is read, since all nodes that answer are drained.",
                        "Run 'millrace admin drain --undo' on a node.")
                : PipelineVerdict.of(State.STALLED, Severity.ERROR,
                        "Nothing is read, because of rescue mode on " + nodes(rescued) + ".",
                        "See system.warnings for the way out."));
    }

    private static List<String> nodesThatAre(NodeShares.Condition condition, PipelineFacts facts) {
        return facts.hindered().keySet().stream().filter(node -> facts.hindered().get(node) == condition).toList();
    }

    private static Optional<PipelineVerdict> brokers(PipelineFacts facts) {
        List<ConsumerShare> cutOff = facts.consumersIn(ConsumerState.BROKER_UNREACHABLE);
        List<ConsumerShare> refused = cutOff.stream().filter(ConsumerShare::isRefused).toList();
        if (!refused.isEmpty()) {
            return Optional.of(PipelineVerdict.of(State.UNREACHABLE, Severity.ERROR,
                    "The brokers refuse the table's credentials" + where(refused, facts) + ".",
                    "Check its Kafka user and password, and that this user may read the topic and join the group.")
                    .because(refused.getFirst().reason()));
        }
        return cutOff.stream()
                .findFirst()
                .map(first -> PipelineVerdict.of(State.UNREACHABLE, Severity.ERROR,
                        "No broker can be reached" + where(cutOff, facts) + ".",
                        "Check that the brokers run, the network to them, and the table's broker list and security protocol.")
                        .because(first.reason()));
    }

    private static Optional<PipelineVerdict> pause(PipelineFacts facts) {
        List<ConsumerShare> paused = facts.consumersIn(ConsumerState.PAUSED);
        Severity severity = isNearRetention(facts) ? Severity.ERROR : Severity.WARNING;
        String ending = isNearRetention(facts) ? ", and " + retentionThreat(facts) + "." : ".";
        if (!paused.isEmpty()) {
            return Optional.of(PipelineVerdict
                    .of(State.PAUSED, severity, "Reading is paused" + where(paused, facts) + ending,
                            "Resume it to read on where it stopped.")
                    .offering(Action.RESUME, onAllNodes("SYSTEM START", facts)));
        }
        return facts.partitions()
                .stream()
                .filter(PartitionShare::isPaused)
                .findFirst()
                .map(partition -> PipelineVerdict.of(State.PAUSED, severity,
                        "Reading of " + partition.name() + " is paused" + ending,
                        "Resume that partition with 'millrace admin resume'."));
    }

    private static Optional<PipelineVerdict> lostOffset(PipelineFacts facts) {
        return facts.firstIn(PartitionPhase.OFFSET_LOST)
                .map(partition -> PipelineVerdict.of(State.BLOCKED, Severity.ERROR,
                        "The next offset of " + partition.name()
                                + " is missing, and the table may not choose another by itself.",
                        "Seek to the earliest message that is left, or to another offset.")
                        .because(errorAt(partition, facts))
                        .offering(Action.SEEK, seek(partition, "EARLIEST", facts)));
    }

    private static Optional<PipelineVerdict> brokenMessage(PipelineFacts facts) {
        return facts.firstIn(PartitionPhase.BROKEN_MESSAGE).map(partition -> {
            PipelineVerdict verdict = PipelineVerdict.of(State.BLOCKED, Severity.ERROR,
                    "A message that cannot be parsed, or that a view fails on, blocks " + partition.name()
                            + " at offset "
                            + partition.readOffset() + ".",
                    "Mend the table or the view, keep such messages as dead letters, or seek past this one, which loses it."
                            + " Widen a type first in the target, and then in the Kafka table."
                            + " See docs/kafka/failed-messages.md#mend-a-blocked-pipeline.")
                    .because(errorAt(partition, facts));
            // A seek would also pass over the good messages before it that are not committed yet.
            return partition.position() == partition.readOffset()
                    ? verdict.offering(Action.SEEK, seek(partition, "OFFSET " + (partition.readOffset() + 1), facts))
                    : verdict;
        });
    }

    private static Optional<PipelineVerdict> waitingPartition(PipelineFacts facts) {
        return facts.firstIn(PartitionPhase.DECODER_UNAVAILABLE)
                .map(partition -> PipelineVerdict.of(State.BLOCKED, Severity.ERROR,
                        "The schema of a message in " + partition.name() + " cannot be fetched.",
                        "Check the schema registry or the schema file. Reading goes on by itself.")
                        .because(errorAt(partition, facts)))
                .or(() -> facts.firstIn(PartitionPhase.WAITING_FOR_SHARD)
                        .map(partition -> PipelineVerdict.of(State.BLOCKED, Severity.ERROR,
                                "The shard that " + partition.name() + " belongs to does not read it.",
                                "Start a node of that shard.").because(errorAt(partition, facts))));
    }

    private static Optional<PipelineVerdict> fullLake(PipelineFacts facts) {
        return !facts.outboxes().isLakeFull()
                ? Optional.empty()
                : Optional.of(PipelineVerdict.of(State.BLOCKED, Severity.ERROR,
                        "Reading waits, since an Iceberg table has not taken its rows and its outbox is full.",
                        "Mend the lake, or raise iceberg_outbox_max_bytes or iceberg_outbox_max_blocks. Kafka keeps the messages meanwhile.")
                        .because(facts.outboxes().error()));
    }

    private static Optional<PipelineVerdict> lateLake(PipelineFacts facts) {
        OutboxShare outboxes = facts.outboxes();
        boolean isFailing = !outboxes.error().isEmpty();
        return outboxes.lakeOverdueSeconds() <= (isFailing ? TOLERATED_OUTBOX_ERROR : TOLERATED_OUTBOX_DELAY)
                .toSeconds()
                        ? Optional.empty()
                        : Optional.of(PipelineVerdict.of(State.RUNNING, Severity.WARNING,
                                (isFailing ? "An Iceberg table cannot be written, and its rows are "
                                        : "The rows of an Iceberg table are ")
                                        + span((double) outboxes.lakeOverdueSeconds()) + " late.",
                                (isFailing ? "Mend what the error names. " : "")
                                        + "The rows wait in the outbox, and reading goes on until that is full: see system.iceberg_outboxes.")
                                .because(outboxes.error()));
    }

    private static Optional<PipelineVerdict> failingBlock(PipelineFacts facts) {
        List<ConsumerShare> failing = facts.consumersIn(ConsumerState.BACKING_OFF);
        return failing.stream()
                .findFirst()
                .map(first -> PipelineVerdict.of(State.FAILING, Severity.ERROR,
                        "A block cannot be written" + where(failing, facts) + ", and is tried again and again.",
                        "Mend what the error names, such as a view, a target or a full disk. Reading goes on by itself.")
                        .because(first.lastError()));
    }

    private static Optional<PipelineVerdict> stall(PipelineFacts facts) {
        List<ConsumerShare> stalled = facts.consumersIn(ConsumerState.STALLED);
        return stalled.stream()
                .findFirst()
                .map(first -> PipelineVerdict.of(State.STALLED, Severity.ERROR,
                        "Messages wait, but reading makes no progress" + where(stalled, facts) + ".",
                        "Check what the error names: a broker, the group, ZooKeeper, the disk or a view.")
                        .because(first.reason()
                                + (first.lastError().isEmpty() ? "" : ". Last exception: " + first.lastError())));
    }

    /** Without a consumer that gives a reason, the group may only be forming. */
    private static Optional<PipelineVerdict> unreadTopic(PipelineFacts facts) {
        Optional<ConsumerShare> knowing = facts.consumers()
                .stream()
                .filter(each -> each.state() != ConsumerState.MEMORY_BOUND && !each.reason().isEmpty()
                        && !each.isHeldBack())
                .findFirst();
        if (knowing.isEmpty() || !facts.nodesAway().isEmpty()) {
            return Optional.empty();
        }
        return facts.topics()
                .stream()
                .filter(topic -> facts.partitions().isEmpty() || (!TopicPattern.isPattern(topic)
                        && facts.partitions().stream().noneMatch(each -> each.topic().equals(topic))))
                .findFirst()
                .map(topic -> PipelineVerdict.of(State.STALLED, Severity.ERROR,
                        "No partition of topic " + topic + " is being read.",
                        "Check that the topic exists, that the table may read it, and who else is in the group.")
                        .because(knowing.get().reason()));
    }

    private static Optional<PipelineVerdict> lag(PipelineFacts facts) {
        if (!isBehind(facts)) {
            return Optional.empty();
        }
        String advice;
        if (!facts.consumersIn(ConsumerState.MEMORY_BOUND).isEmpty()) {
            advice = "The consumers wait for memory: raise MILLRACE_HEAP.";
        } else if (!facts.consumersIn(ConsumerState.COMMIT_BOUND).isEmpty()) {
            advice = "Writing is slower than reading: look at the views and the disk, or add shards.";
        } else {
            advice = "If the lag does not fall, raise kafka_num_consumers or add nodes.";
        }
        boolean isNear = isNearRetention(facts);
        return Optional.of(PipelineVerdict.of(State.BEHIND, isNear ? Severity.ERROR : Severity.WARNING,
                "Reading is " + span(facts.lag().seconds()) + " behind"
                        + (isNear ? ", and " + retentionThreat(facts) : "") + ".",
                advice));
    }

    private static boolean isBehind(PipelineFacts facts) {
        Lag lag = facts.lag();
        return lag.messages() > 0
                && lag.seconds() > (double) TOLERATED_LAG.plus(facts.flushInterval().multipliedBy(2)).toSeconds();
    }

    /** A waiting message has used up half of its time. */
    private static boolean isNearRetention(PipelineFacts facts) {
        return facts.partitions()
                .stream()
                .anyMatch(each -> each.lagMessages() > 0 && each.retentionLeftSeconds() < each.lagSeconds());
    }

    private static String retentionThreat(PipelineFacts facts) {
        double leftSeconds = facts.lag().retentionLeftSeconds();
        return "Kafka may delete unread messages " + (leftSeconds < 1 ? "at any moment" : "in " + span(leftSeconds));
    }

    private static Optional<PipelineVerdict> failingLink(PipelineFacts facts) {
        boolean isSeen = !facts.partitions().isEmpty() && facts.links().unseen().isEmpty();
        return facts.links()
                .failures()
                .stream()
                .findFirst()
                .map(first -> PipelineVerdict.of(isSeen ? State.RUNNING : State.UNKNOWN, Severity.WARNING, first,
                        "Mend that; system.warnings lists all such failures. The healthy nodes go on meanwhile"
                                + (isSeen ? "."
                                        : ", but this node cannot ask them all, so its figures lack a share.")));
    }

    private static Optional<PipelineVerdict> start(PipelineFacts facts) {
        if (!facts.partitions().isEmpty()) {
            return Optional.empty();
        }
        return Optional.of(facts.nodesAway().isEmpty()
                ? PipelineVerdict.of(State.STARTING, Severity.NOTICE, "The consumers have no topic partition yet.",
                        "Wait a moment. If it lasts, check who else is in the group.")
                : PipelineVerdict.of(State.UNKNOWN, Severity.WARNING,
                        "No node that answers reads the table, and there is no answer from " + nodes(facts.nodesAway())
                                + ".",
                        "Start what is stopped, or wait until the group has moved the topic partitions."));
    }

    private static Optional<PipelineVerdict> outbox(PipelineFacts facts) {
        OutboxShare outboxes = facts.outboxes();
        boolean isFailing = !outboxes.error().isEmpty();
        return outboxes.topicDelaySeconds() <= (isFailing ? TOLERATED_OUTBOX_ERROR : TOLERATED_OUTBOX_DELAY).toSeconds()
                ? Optional.empty()
                : Optional.of(PipelineVerdict.of(State.RUNNING, Severity.WARNING,
                        "Messages that a view writes to a topic have waited for "
                                + span((double) outboxes.topicDelaySeconds()) + ".",
                        isFailing ? "Mend what the error names. The messages wait meanwhile: see system.kafka_outboxes."
                                : "See the reason in system.kafka_outboxes.")
                        .because(outboxes.error()));
    }

    private static Optional<PipelineVerdict> letters(PipelineFacts facts) {
        return facts.lettersWaiting()
                .filter(count -> count > 0)
                .map(count -> PipelineVerdict.of(State.RUNNING, Severity.WARNING,
                        count == 1
                                ? "1 message has failed, and waits as a dead letter."
                                : String.format(Locale.ROOT, "%,d messages have failed, and wait as dead letters.",
                                        count),
                        "See the errors in system.dead_letter_queue, mend their cause, and replay."
                                + " A replay leaves out messages that were read again.")
                        .offering(Action.REPLAY, onAllNodes("SYSTEM REPLAY DEAD LETTERS", facts)));
    }

    private static Optional<PipelineVerdict> nodesAway(PipelineFacts facts) {
        return facts.nodesAway().isEmpty()
                ? Optional.empty()
                : Optional.of(PipelineVerdict.of(State.RUNNING, Severity.NOTICE,
                        "There is no answer from " + nodes(facts.nodesAway()) + ", so the figures may lack a share.",
                        "Start what is stopped, or remove it with SYSTEM DROP REPLICA."));
    }

    private static Optional<PipelineVerdict> heldBack(PipelineFacts facts) {
        List<ConsumerShare> slow = facts.consumers().stream().filter(ConsumerShare::isHeldBack).toList();
        return slow.stream()
                .findFirst()
                .map(first -> PipelineVerdict.of(State.RUNNING, Severity.NOTICE,
                        "Rows show after seconds instead of at once" + where(slow, facts) + ".",
                        "Flushes become frequent again by themselves when the cause has passed.")
                        .because(first.reason()));
    }

    private static String errorAt(PartitionShare partition, PipelineFacts facts) {
        List<String> errors = facts.consumers()
                .stream()
                .filter(each -> each.node().equals(partition.node()) && !each.lastError().isEmpty())
                .map(ConsumerShare::lastError)
                .toList();
        return errors.stream()
                .filter(partition::isNamedIn)
                .findFirst()
                .or(errors.stream()::findFirst)
                .orElse("");
    }

    private static String seek(PartitionShare partition, String to, PipelineFacts facts) {
        return "SYSTEM SEEK " + SqlText.name(facts.table()) + " TOPIC " + SqlText.string(partition.topic())
                + " PARTITION "
                + partition.id() + " TO " + to;
    }

    /** ON CLUSTER needs a grant of its own, so it is left out where it changes nothing. */
    private static String onAllNodes(String command, PipelineFacts facts) {
        return command + (facts.isClustered() ? " ON CLUSTER default " : " ") + SqlText.name(facts.table());
    }

    /** Empty if they are all the consumers. */
    private static String where(List<ConsumerShare> some, PipelineFacts facts) {
        return some.size() == facts.consumers().size() || !facts.isClustered()
                ? ""
                : " on " + nodes(some.stream().map(ConsumerShare::node).distinct().toList());
    }

    private static String nodes(List<String> names) {
        return (names.size() == 1 ? "node " : "nodes ") + names.stream().sorted().collect(Collectors.joining(", "));
    }

    private static String span(double seconds) {
        long whole = Math.round(seconds);
        if (whole < 120) {
            return whole + " s";
        }
        if (whole < 2 * 3600) {
            return whole / 60 + " minutes";
        }
        return whole < 2 * 86_400 ? whole / 3600 + " hours" : whole / 86_400 + " days";
    }
}
