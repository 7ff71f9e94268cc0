package io.millrace.server.rpc;

import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import io.millrace.api.rpc.proto.ListRecoveryStatusRequest;
import io.millrace.api.rpc.proto.RecoverEvent;
import io.millrace.api.rpc.proto.RecoverOutcome;
import io.millrace.api.rpc.proto.RecoverRequest;
import io.millrace.api.rpc.proto.RecovererGrpc;
import io.millrace.api.rpc.proto.RecoveryStatus;
import io.millrace.server.zkrecovery.ZkRecovery;
import io.millrace.server.zkrecovery.ZkRecoveryChoices;
import io.millrace.server.zkrecovery.ZkRecoveryListener;
import io.millrace.server.zkrecovery.ZkRecoveryRequest;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** The service of {@code recovery.proto}. Stateless; for any thread. */
final class RecoveryService extends RecovererGrpc.RecovererImplBase {
    private final ZkRecovery recovery;

    RecoveryService(ZkRecovery recovery) {
        this.recovery = recovery;
    }

    @Override
    public void recover(RecoverRequest request, StreamObserver<RecoverEvent> observer) {
        // With a handler, events to a caller who has left are dropped, and the recovery goes on.
        ((ServerCallStreamObserver<RecoverEvent>) observer).setOnCancelHandler(() -> {});
        AdminService.answer("Recover", observer, () -> RecoverEvent.newBuilder()
                .setOutcome(switch (recovery.run(new ZkRecoveryRequest(request.getApply(), request.getAddressesList(),
                        Set.copyOf(request.getLeftOutList()),
                        Optional.of(request.getFrom()).filter(from -> !from.isEmpty()),
                        new ZkRecoveryChoices(Set.copyOf(request.getRunList()), Set.copyOf(request.getSkipList()),
                                request.getAllowDuplicates())),
                        new Events(observer))) {
                    case PLANNED -> RecoverOutcome.RECOVER_OUTCOME_PLANNED;
                    case RECOVERED -> RecoverOutcome.RECOVER_OUTCOME_REBUILT;
                    case RECOVERED_BEFORE -> RecoverOutcome.RECOVER_OUTCOME_REBUILT_BEFORE;
                    case SOUND -> RecoverOutcome.RECOVER_OUTCOME_SOUND;
                })
                .build());
    }

    private record Events(StreamObserver<RecoverEvent> observer) implements ZkRecoveryListener {
        @Override
        public void plan(List<NodeState> nodes, List<String> lines, List<String> warnings) {
            RecoverEvent.Builder event = RecoverEvent.newBuilder().addAllLines(lines).addAllWarnings(warnings);
            nodes.forEach(
                    node -> event.addNodesBuilder().setName(node.name()).setShard(node.shard()).setState(node.state()));
            observer.onNext(event.build());
        }

        @Override
        public void step(String done) {
            observer.onNext(RecoverEvent.newBuilder().addSteps(done).build());
        }
    }

    @Override
    public void listRecoveryStatus(ListRecoveryStatusRequest request, StreamObserver<RecoveryStatus> observer) {
        AdminService.answer("ListRecoveryStatus", observer, () -> {
            RecoveryStatus.Builder status = RecoveryStatus.newBuilder();
            recovery.progress()
                    .forEach(node -> status.addNodesBuilder()
                            .setName(node.node())
                            .setWaitsFor(node.waitsFor())
                            .addAllWarnings(node.warnings()));
            return status.build();
        });
    }
}
