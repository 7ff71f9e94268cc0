package io.millrace.server.rpc;

import io.grpc.stub.StreamObserver;
import io.millrace.api.rpc.proto.ArmFailpointRequest;
import io.millrace.api.rpc.proto.DisarmFailpointRequest;
import io.millrace.api.rpc.proto.Failpoint;
import io.millrace.api.rpc.proto.FailpointControlGrpc;
import io.millrace.api.rpc.proto.ListFailpointsRequest;
import io.millrace.api.rpc.proto.ListFailpointsResponse;
import io.millrace.server.failpoint.ArmedFailpoints;
import io.millrace.server.failpoint.FailpointRule;
import io.millrace.server.failpoint.FailpointState;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;

/** Failpoints over the admin RPC. Stateless; for any thread. */
final class FailpointService extends FailpointControlGrpc.FailpointControlImplBase {
    private final ArmedFailpoints failpoints;
    private final String node;

    FailpointService(ArmedFailpoints failpoints, String node) {
        this.failpoints = failpoints;
        this.node = node;
    }

    @Override
    public void listFailpoints(ListFailpointsRequest request, StreamObserver<ListFailpointsResponse> observer) {
        answer("ListFailpoints", observer, () -> {});
    }

    @Override
    public void armFailpoint(ArmFailpointRequest request, StreamObserver<ListFailpointsResponse> observer) {
        answer("ArmFailpoint", observer, () -> failpoints.arm(FailpointRule.parse(request.getRule())));
    }

    @Override
    public void disarmFailpoint(DisarmFailpointRequest request, StreamObserver<ListFailpointsResponse> observer) {
        answer("DisarmFailpoint", observer, () -> failpoints.disarm(request.getName()));
    }

    private void answer(String call, StreamObserver<ListFailpointsResponse> observer, Runnable change) {
        AdminService.answer(call, observer, () -> {
            try {
                change.run();
            } catch (IllegalArgumentException e) {
                throw new UserException(ErrorCode.BAD_ARGUMENTS, String.valueOf(e.getMessage()), e);
            }
            return ListFailpointsResponse.newBuilder()
                    .setNode(node)
                    .addAllFailpoints(failpoints.list().stream().map(FailpointService::message).toList())
                    .build();
        });
    }

    private static Failpoint message(FailpointState state) {
        return Failpoint.newBuilder()
                .setName(state.name())
                .setReached(state.reachCount())
                .setFired(state.fireCount())
                .setHeld(state.heldCount())
                .setRule(state.rule().map(FailpointRule::toString).orElse(""))
                .build();
    }
}
