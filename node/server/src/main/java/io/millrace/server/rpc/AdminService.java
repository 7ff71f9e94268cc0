package io.millrace.server.rpc;

import io.grpc.stub.StreamObserver;
import io.millrace.api.rpc.proto.AdminGrpc;
import io.millrace.api.rpc.proto.Assignment;
import io.millrace.api.rpc.proto.ListConsumersRequest;
import io.millrace.api.rpc.proto.ListConsumersResponse;
import io.millrace.api.rpc.proto.ListMembersRequest;
import io.millrace.api.rpc.proto.ListMembersResponse;
import io.millrace.api.rpc.proto.ListPartsRequest;
import io.millrace.api.rpc.proto.ListPartsResponse;
import io.millrace.api.rpc.proto.ListQueueRequest;
import io.millrace.api.rpc.proto.ListQueueResponse;
import io.millrace.api.rpc.proto.ListReplicasRequest;
import io.millrace.api.rpc.proto.ListReplicasResponse;
import io.millrace.api.rpc.proto.ListTablesRequest;
import io.millrace.api.rpc.proto.ListTablesResponse;
import io.millrace.api.rpc.proto.PauseConsumptionRequest;
import io.millrace.api.rpc.proto.PauseConsumptionResponse;
import io.millrace.api.rpc.proto.ResumeConsumptionRequest;
import io.millrace.api.rpc.proto.ResumeConsumptionResponse;
import io.millrace.api.rpc.proto.SeekConsumptionRequest;
import io.millrace.api.rpc.proto.SeekConsumptionResponse;
import io.millrace.api.rpc.proto.TopicPartition;
import io.millrace.ingest.seek.SeekCommand;
import io.millrace.ingest.seek.SeekTarget;
import io.millrace.ingest.seek.TableSeek;
import io.millrace.server.rpc.AdminSource.TableFilter;
import io.millrace.server.rpc.AdminSource.TableRef;
import io.millrace.server.rpc.AdminSource.TopicPartitionRef;
import io.millrace.storage.store.PartRecord;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Checks requests, asks the source, answers. Stateless; for any thread. */
final class AdminService extends AdminGrpc.AdminImplBase {
    private static final Logger LOG = LoggerFactory.getLogger(AdminService.class);
    private static final int DEFAULT_PARTS = 100;
    private static final int MAX_PARTS = 10_000;

    private final AdminSource source;

    AdminService(AdminSource source) {
        this.source = source;
    }

    @Override
    public void listMembers(ListMembersRequest request, StreamObserver<ListMembersResponse> observer) {
        answer("ListMembers", observer, () -> ListMembersResponse.newBuilder()
                .setNode(source.nodeName())
                .addAllMembers(source.members())
                .build());
    }

    @Override
    public void listConsumers(ListConsumersRequest request, StreamObserver<ListConsumersResponse> observer) {
        answer("ListConsumers", observer,
                () -> ListConsumersResponse.newBuilder()
                        .setNode(source.nodeName())
                        .addAllConsumers(source.consumers(filter(request.getDatabase(), request.getTable())))
                        .build());
    }

    @Override
    public void pauseConsumption(PauseConsumptionRequest request, StreamObserver<PauseConsumptionResponse> observer) {
        answer("PauseConsumption", observer, () -> {
            TableRef table = table(request.getDatabase(), request.getTable());
            Optional<TopicPartitionRef> scope = scope(request.hasTopicPartition(), request.getTopicPartition());
            source.pauseConsumption(table, scope);
            LOG.info("consumption of {} paused by the admin RPC: {}", table, describe(scope));
            return PauseConsumptionResponse.newBuilder()
                    .setNode(source.nodeName())
                    .setAssignedHere(assignedHere(table, scope).size())
                    .build();
        });
    }

    @Override
    public void resumeConsumption(ResumeConsumptionRequest request,
            StreamObserver<ResumeConsumptionResponse> observer) {
        answer("ResumeConsumption", observer, () -> {
            TableRef table = table(request.getDatabase(), request.getTable());
            Optional<TopicPartitionRef> scope = scope(request.hasTopicPartition(), request.getTopicPartition());
            source.resumeConsumption(table, scope);
            LOG.info("consumption of {} resumed by the admin RPC: {}", table, describe(scope));
            return ResumeConsumptionResponse.newBuilder()
                    .setNode(source.nodeName())
                    .setAssignedHere(assignedHere(table, scope).size())
                    .build();
        });
    }

    @Override
    public void seekConsumption(SeekConsumptionRequest request, StreamObserver<SeekConsumptionResponse> observer) {
        answer("SeekConsumption", observer, () -> {
            TableRef table = table(request.getDatabase(), request.getTable());
            SeekTarget target = SeekMessages.target(request);
            Optional<TopicPartitionRef> scope = scope(request.hasTopicPartition(), request.getTopicPartition());
            Optional<String> warning = source.seekWarning(table, target);
            List<Assignment> here = request.hasOffset() ? assignedHere(table, scope) : List.of();
            if (here.isEmpty()) {
                SeekCommand order = new SeekCommand(scope.map(TopicPartitionRef::topic),
                        scope.stream().mapToInt(TopicPartitionRef::topicPartition).findFirst(), target);
                return SeekMessages.response(source.nodeName(), warning, source.moveLedgers(table, order));
            }
            // The owner can commit what it has read first.
            TopicPartitionRef partition = scope.orElseThrow();
            Assignment before = here.getFirst();
            OptionalLong committed = before.hasCommitted() ? OptionalLong.of(before.getCommitted())
                    : OptionalLong.empty();
            source.seekConsumption(table, partition, request.getOffset());
            LOG.info("consumption of {} sent to another offset by the admin RPC: {} from {} to {}", table, partition,
                    committed, request.getOffset());
            return SeekMessages.response(source.nodeName(), warning, List.of(
                    new TableSeek.Moved(
                            partition.topic(), partition.topicPartition(), committed, request.getOffset())));
        });
    }

    @Override
    public void listTables(ListTablesRequest request, StreamObserver<ListTablesResponse> observer) {
        answer("ListTables", observer,
                () -> ListTablesResponse.newBuilder()
                        .setNode(source.nodeName())
                        .addAllTables(source.tables(filter(request.getDatabase(), request.getTable())))
                        .build());
    }

    @Override
    public void listReplicas(ListReplicasRequest request, StreamObserver<ListReplicasResponse> observer) {
        answer("ListReplicas", observer,
                () -> ListReplicasResponse.newBuilder()
                        .setNode(source.nodeName())
                        .addAllReplicas(source.replicas(table(request.getDatabase(), request.getTable())))
                        .build());
    }

    @Override
    public void listParts(ListPartsRequest request, StreamObserver<ListPartsResponse> observer) {
        answer("ListParts", observer, () -> {
            if (request.getLimit() < 0 || request.getLimit() > MAX_PARTS) {
                throw new UserException(ErrorCode.BAD_ARGUMENTS,
                        "limit " + request.getLimit() + " is not between 1 and " + MAX_PARTS);
            }
            List<PartRecord> all = source.parts(table(request.getDatabase(), request.getTable()));
            int limit = request.getLimit() == 0 ? DEFAULT_PARTS : request.getLimit();
            return ListPartsResponse.newBuilder()
                    .setNode(source.nodeName())
                    .addAllParts(all.stream().limit(limit).map(Answers::part).toList())
                    .setTotal(all.size())
                    .build();
        });
    }

    @Override
    public void listQueue(ListQueueRequest request, StreamObserver<ListQueueResponse> observer) {
        answer("ListQueue", observer,
                () -> ListQueueResponse.newBuilder()
                        .setNode(source.nodeName())
                        .addAllEntries(source.queue(filter(request.getDatabase(), request.getTable())))
                        .build());
    }

    static <T> void answer(String call, StreamObserver<T> observer, Supplier<T> body) {
        T response;
        try {
            response = body.get();
        } catch (RuntimeException e) {
            observer.onError(CallErrors.toStatus(call, e));
            return;
        }
        observer.onNext(response);
        observer.onCompleted();
    }

    private List<Assignment> assignedHere(TableRef table, Optional<TopicPartitionRef> scope) {
        return source.consumers(filter(table.database(), table.table()))
                .stream()
                .flatMap(consumer -> consumer.getAssignmentsList().stream())
                .filter(each -> scope.isEmpty()
                        || scope.get().equals(new TopicPartitionRef(each.getTopic(), each.getPartition())))
                .toList();
    }

    private static TableFilter filter(String database, String table) {
        return new TableFilter(Optional.of(database).filter(text -> !text.isEmpty()),
                Optional.of(table).filter(text -> !text.isEmpty()));
    }

    private static TableRef table(String database, String table) {
        if (database.isEmpty() || table.isEmpty()) {
            throw new UserException(ErrorCode.BAD_ARGUMENTS,
                    "database and table are both required: database='" + database + "' table='" + table + "'");
        }
        return new TableRef(database, table);
    }

    private static Optional<TopicPartitionRef> scope(boolean isGiven, TopicPartition partition) {
        if (!isGiven) {
            return Optional.empty();
        }
        if (partition.getTopic().isEmpty() || partition.getPartition() < 0) {
            throw new UserException(ErrorCode.BAD_ARGUMENTS, "not a topic partition: topic='" + partition.getTopic()
                    + "' partition=" + partition.getPartition());
        }
        return Optional.of(new TopicPartitionRef(partition.getTopic(), partition.getPartition()));
    }

    private static String describe(Optional<TopicPartitionRef> scope) {
        return scope.map(TopicPartitionRef::toString).orElse("all topic partitions");
    }
}
