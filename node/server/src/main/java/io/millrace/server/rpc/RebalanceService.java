package io.millrace.server.rpc;

import com.google.protobuf.Timestamp;
import io.grpc.stub.StreamObserver;
import io.millrace.api.rpc.proto.ListRebalancePlanRequest;
import io.millrace.api.rpc.proto.ListRebalancePlanResponse;
import io.millrace.api.rpc.proto.ListRebalanceStatusRequest;
import io.millrace.api.rpc.proto.RebalanceRefusal;
import io.millrace.api.rpc.proto.RebalanceScope;
import io.millrace.api.rpc.proto.RebalanceState;
import io.millrace.api.rpc.proto.RebalanceStatus;
import io.millrace.api.rpc.proto.RebalancerGrpc;
import io.millrace.api.rpc.proto.StartRebalanceRequest;
import io.millrace.api.rpc.proto.StopRebalanceRequest;
import io.millrace.rebalance.run.Rebalance;
import io.millrace.rebalance.run.RebalancePlan;
import io.millrace.rebalance.run.Rebalancer;
import io.millrace.rebalance.run.RefusedTable;
import io.millrace.sql.syntax.QualifiedName;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The service of {@code rebalance.proto}. Stateless; for any thread. */
final class RebalanceService extends RebalancerGrpc.RebalancerImplBase {
    private static final Logger LOG = LoggerFactory.getLogger(RebalanceService.class);

    private final Rebalancer rebalancer;
    private final String node;

    RebalanceService(Rebalancer rebalancer, String node) {
        this.rebalancer = rebalancer;
        this.node = node;
    }

    @Override
    public void listRebalancePlan(ListRebalancePlanRequest request,
            StreamObserver<ListRebalancePlanResponse> observer) {
        AdminService.answer("ListRebalancePlan", observer,
                () -> plan(rebalancer.plan(wanted(request.getScope()), () -> {})));
    }

    @Override
    public void listRebalanceStatus(ListRebalanceStatusRequest request, StreamObserver<RebalanceStatus> observer) {
        AdminService.answer("ListRebalanceStatus", observer, () -> status(rebalancer.status()));
    }

    @Override
    public void startRebalance(StartRebalanceRequest request, StreamObserver<RebalanceStatus> observer) {
        AdminService.answer("StartRebalance", observer, () -> {
            if (request.getBytesPerSecond() < 0) {
                throw new UserException(ErrorCode.BAD_ARGUMENTS,
                        "bytes_per_second is " + request.getBytesPerSecond() + "; give 0 for no limit");
            }
            Rebalancer.Request wanted = wanted(request.getScope());
            Rebalance rebalance = rebalancer.start(wanted,
                    request.hasBytesPerSecond() ? OptionalLong.of(request.getBytesPerSecond()) : OptionalLong.empty());
            LOG.info("rebalance started by the admin RPC at {} bytes a second: {}", rebalance.bytesPerSecond(), wanted);
            return status(Optional.of(rebalance));
        });
    }

    @Override
    public void stopRebalance(StopRebalanceRequest request, StreamObserver<RebalanceStatus> observer) {
        AdminService.answer("StopRebalance", observer, () -> {
            Optional<Rebalance> rebalance = rebalancer.stop();
            LOG.info("rebalance stopped by the admin RPC");
            return status(rebalance);
        });
    }

    private static Rebalancer.Request wanted(RebalanceScope scope) {
        if (scope.getTablesList()
                .stream()
                .anyMatch(name -> name.getDatabase().isEmpty() || name.getTable().isEmpty())) {
            throw new UserException(ErrorCode.BAD_ARGUMENTS, "each of the tables needs both database and table");
        }
        return new Rebalancer.Request(Set.copyOf(scope.getRemoveShardsList()), Set.copyOf(scope.getKeepShardsList()),
                scope.getTablesList()
                        .stream()
                        .map(name -> QualifiedName.of(name.getDatabase(), name.getTable()))
                        .toList());
    }

    private ListRebalancePlanResponse plan(RebalancePlan plan) {
        ListRebalancePlanResponse.Builder answer = ListRebalancePlanResponse.newBuilder()
                .setNode(node)
                .addAllRefusals(refusals(plan.refusals()))
                .addAllWaits(plan.waits());
        plan.steps()
                .forEach(step -> answer.addStepsBuilder()
                        .setTable(step.tableName())
                        .setKind(step.kind().name().toLowerCase(Locale.ROOT))
                        .setWhat(step.what())
                        .setFromShard(step.from())
                        .setToShard(step.to())
                        .setSlotCount(step.slots().size())
                        .setSizeBytes(step.sizeBytes()));
        plan.shards()
                .forEach(shard -> answer.addShardsBuilder()
                        .setName(shard.name())
                        .setWeight(shard.weight())
                        .setLeaving(shard.isLeaving())
                        .setBeforeBytes(shard.beforeBytes())
                        .setAfterBytes(shard.afterBytes())
                        .setFreeBytes(shard.freeBytes()));
        return answer.build();
    }

    private RebalanceStatus status(Optional<Rebalance> found) {
        RebalanceStatus.Builder status = RebalanceStatus.newBuilder()
                .setNode(node)
                .addAllLeavingShards(rebalancer.leavingShards());
        if (found.isEmpty()) {
            return status.build();
        }
        Rebalance rebalance = found.get();
        Rebalance.Progress progress = rebalance.progress();
        progress.removed()
                .forEach(shard -> status.addRemovedShardsBuilder().setShard(shard.name()).addAllNodes(shard.nodes()));
        return status.setState(switch (rebalance.state()) {
            case RUNNING -> RebalanceState.REBALANCE_STATE_RUNNING;
            case STOPPED -> RebalanceState.REBALANCE_STATE_STOPPED;
            case DONE -> RebalanceState.REBALANCE_STATE_DONE;
            case INCOMPLETE -> RebalanceState.REBALANCE_STATE_INCOMPLETE;
        })
                .setId(rebalance.id())
                .setStarted(Timestamp.newBuilder().setSeconds(rebalance.startedAtMs() / 1000))
                .setRunner(progress.runner())
                .setBytesPerSecond(rebalance.bytesPerSecond())
                .setMoveCount(progress.moveCount())
                .setMovedBytes(progress.movedBytes())
                .setSentBytes(progress.sentBytes())
                .setLeftBytes(progress.leftBytes())
                .setActivity(progress.activity())
                .setWaitingFor(progress.waitingFor())
                .addAllRefusals(refusals(progress.refusals()))
                .build();
    }

    private static List<RebalanceRefusal> refusals(List<RefusedTable> refused) {
        return refused.stream()
                .map(each -> RebalanceRefusal.newBuilder()
                        .setTable(each.table())
                        .setReason(each.reason())
                        .addAllStatements(each.statements())
                        .build())
                .toList();
    }
}
