package io.millrace.server.rpc;

import com.google.protobuf.Timestamp;
import io.millrace.api.rpc.proto.Assignment;
import io.millrace.api.rpc.proto.Consumer;
import io.millrace.api.rpc.proto.ConsumerTotals;
import io.millrace.api.rpc.proto.Member;
import io.millrace.api.rpc.proto.MessageCounters;
import io.millrace.api.rpc.proto.Part;
import io.millrace.api.rpc.proto.PartState;
import io.millrace.api.rpc.proto.QueueEntry;
import io.millrace.api.rpc.proto.Replica;
import io.millrace.api.rpc.proto.SourceRange;
import io.millrace.catalog.definition.TableEntry;
import io.millrace.coordination.fence.KnownWriter;
import io.millrace.coordination.ledger.Counters;
import io.millrace.coordination.log.PartFact;
import io.millrace.coordination.member.NodeInfo;
import io.millrace.coordination.replica.ReplicaStatus;
import io.millrace.coordination.shard.Shard;
import io.millrace.coordination.shard.Topology;
import io.millrace.ingest.consume.ConsumerStatus;
import io.millrace.storage.replica.Fetch;
import io.millrace.storage.replica.ReplicaSummary;
import io.millrace.storage.store.PartRecord;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The node's records as messages. Stateless. */
public final class Answers {
    private Answers() {}

    /** The live nodes, then the stopped ones. A data directory that runs under another name now is one node, not two. */
    public static List<Member> members(
            List<NodeInfo> live, List<KnownWriter> known, Topology topology, String thisNode) {
        Map<String, Shard> shards = new HashMap<>();
        topology.withEmptied().forEach(shard -> shard.nodes().forEach(node -> shards.put(node.name(), shard)));
        Set<String> names = live.stream().map(NodeInfo::name).collect(Collectors.toSet());
        Set<String> installations = live.stream().map(NodeInfo::installationId).collect(Collectors.toSet());
        Stream<Member> stopped = known.stream()
                .filter(each -> !names.contains(each.node())
                        && (shards.containsKey(each.node()) || !installations.contains(each.installationId())))
                .map(each -> stoppedMember(each.node(), thisNode));
        return Stream.concat(live.stream().map(info -> liveMember(info, thisNode)), stopped)
                .map(member -> inShard(member, shards.get(member.getName())))
                .toList();
    }

    static Member liveMember(NodeInfo info, String thisNode) {
        return Member.newBuilder()
                .setName(info.name())
                .setThisNode(info.name().equals(thisNode))
                .setAlive(true)
                .setRelease(info.release())
                .setStarted(timestamp(info.startedAtMs()))
                .setInstanceId(info.instanceId())
                .putAllAddresses(info.addresses())
                .putAllMacros(info.macros())
                .build();
    }

    static Member stoppedMember(String name, String thisNode) {
        return Member.newBuilder().setName(name).setThisNode(name.equals(thisNode)).build();
    }

    /** @param shard null until a new node has applied the DDL log */
    private static Member inShard(Member member, @Nullable Shard shard) {
        if (shard == null) {
            return member;
        }
        Member.Builder out = member.toBuilder();
        if (!member.getAlive()) {
            out.putMacros("shard", shard.name()); // the one macro that is known of a stopped node
        }
        out.getShardBuilder()
                .setName(shard.name())
                .setNumber(shard.number())
                .setWeight(shard.weight())
                .setState(shard.isEmptied() ? "EMPTIED" : shard.state().name());
        return out.build();
    }

    /** @param counters those of an assignment's ledger, where they are at hand */
    public static Consumer consumer(
            ConsumerStatus status, String group, Function<ConsumerStatus.Assignment, Optional<Counters>> counters) {
        Consumer.Builder out = Consumer.newBuilder()
                .setDatabase(status.database())
                .setTable(status.table())
                .setIndex(status.index())
                .setConsumerId(status.consumerId())
                .setGroup(group)
                .setState(status.state().name())
                .setStateReason(status.stateReason())
                .setTotals(totals(status.counts()));
        status.assignments().forEach(each -> out.addAssignments(assignment(each, counters.apply(each))));
        for (ConsumerStatus.ExceptionEntry each : status.exceptions()) {
            out.addExceptionsBuilder().setTime(timestamp(each.time())).setText(each.text());
        }
        Optional.ofNullable(status.lastPollTime()).ifPresent(at -> out.setLastPoll(timestamp(at)));
        Optional.ofNullable(status.lastCommitTime()).ifPresent(at -> out.setLastCommit(timestamp(at)));
        Optional.ofNullable(status.lastRebalanceTime()).ifPresent(at -> out.setLastRebalance(timestamp(at)));
        return out.build();
    }

    private static Assignment assignment(ConsumerStatus.Assignment assignment, Optional<Counters> counters) {
        long position = assignment.nextOffset();
        Assignment.Builder out = Assignment.newBuilder()
                .setTopic(assignment.topic())
                .setPartition(assignment.topicPartition())
                .setPhase(assignment.phase().name())
                .setPaused(assignment.isPaused())
                .setPosition(position)
                .setEpoch(assignment.epoch());
        assignment.committedOffset().ifPresent(out::setCommitted);
        if (assignment.lag().isPresent()) {
            // The consumer counts its lag from its position. The answer's lag is all that is not yet in the tables.
            long end = position + assignment.lag().getAsLong();
            out.setEndOffset(end).setLag(Math.max(0, end - assignment.committedOffset().orElse(position)));
        }
        counters.ifPresent(each -> out.setCounters(counters(each)));
        return out.build();
    }

    private static MessageCounters counters(Counters counters) {
        return MessageCounters.newBuilder()
                .setConsumed(counters.consumed())
                .setInserted(counters.inserted())
                .setFiltered(counters.filtered())
                .setSkipped(counters.skipped())
                .setDeadLettered(counters.deadLettered())
                .setGap(counters.gap())
                .setRepeated(counters.repeated())
                .build();
    }

    private static ConsumerTotals totals(ConsumerStatus.Counts counts) {
        return ConsumerTotals.newBuilder()
                .setMessagesRead(counts.messagesRead())
                .setRowsRead(counts.rowsRead())
                .setBytesRead(counts.bytesRead())
                .setBlocksCommitted(counts.blocksCommitted())
                .setRowsCommitted(counts.rowsCommitted())
                .setMessagesSkipped(counts.messagesSkipped())
                .setMessagesFiltered(counts.messagesFiltered())
                .setErrorRows(counts.errorRows())
                .setOffsetsLost(counts.offsetsLost())
                .setBlocksDropped(counts.blocksDropped())
                .setRebalanceRevocations(counts.rebalanceRevocations())
                .setRebalanceAssignments(counts.rebalanceAssignments())
                .setClientRebuilds(counts.clientRecreations())
                .build();
    }

    /** @param own present only for this node's replica */
    public static Replica replica(ReplicaStatus status, long logEndIndex, Optional<ReplicaSummary> own) {
        Replica.Builder out = Replica.newBuilder()
                .setName(status.replica())
                .setNode(status.state().node())
                .setAlive(status.isAlive())
                .setAppliedIndex(status.state().appliedIndex())
                .setStateHash(status.state().stateHash())
                .setLogEndIndex(logEndIndex);
        own.ifPresent(summary -> out.getDetailBuilder()
                .setPhase(summary.phase().name())
                .setQueueSize(summary.queueSize())
                .setReadOnly(!summary.reason().isEmpty())
                .setReadOnlyReason(summary.reason())
                .setLastException(summary.lastError()));
        return out.build();
    }

    static Part part(PartRecord part) {
        PartFact fact = part.fact();
        Part.Builder out = Part.newBuilder()
                .setName(fact.name())
                .setPartId(fact.partId().toString())
                .setPartition(fact.tablePartition())
                .setRows(fact.rowCount())
                .setBytes(fact.sizeBytes())
                .setLevel(fact.level())
                .setMinBlock(fact.minBlock())
                .setMaxBlock(fact.maxBlock())
                .setState(switch (part.state()) {
                    case PREPARED -> PartState.PART_STATE_PREPARED;
                    case KNOWN -> PartState.PART_STATE_KNOWN;
                    case LOCAL, STAND_IN -> PartState.PART_STATE_LOCAL;
                })
                .setContentChecksum(fact.contentChecksum().toString())
                .setFileChecksum(fact.fileChecksum())
                .setOrigin(part.origin())
                .setSchemaVersion(fact.schemaVersion())
                .setChanged(timestamp(part.changedAtMs()));
        fact.sourceRanges()
                .forEach(range -> out.addSources(SourceRange.newBuilder()
                        .setTopicId(range.topicId())
                        .setTopic(range.topic())
                        .setPartition(range.topicPartition())
                        .setFirstOffset(range.firstOffset())
                        .setEndOffsetExclusive(range.endOffsetExclusive())));
        return out.build();
    }

    /** @param nowNs by the node's ticker */
    public static QueueEntry queueEntry(TableEntry table, Fetch fetch, long nowNs) {
        return QueueEntry.newBuilder()
                .setDatabase(table.database())
                .setTable(table.name().name())
                .setPartName(fetch.part().name())
                .setPartId(fetch.part().partId().toString())
                .setState(fetch.state().name())
                .setAgeMs(TimeUnit.NANOSECONDS.toMillis(Math.max(0, nowNs - fetch.queuedAtNs())))
                .setTries(fetch.tries())
                .setLastError(fetch.lastError())
                .setOrigin(fetch.origin())
                .setBytes(fetch.part().sizeBytes())
                .build();
    }

    static Timestamp timestamp(long atMs) {
        return timestamp(Instant.ofEpochMilli(atMs));
    }

    private static Timestamp timestamp(Instant at) {
        return Timestamp.newBuilder().setSeconds(at.getEpochSecond()).setNanos(at.getNano()).build();
    }
}
