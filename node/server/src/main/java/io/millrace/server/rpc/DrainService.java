package io.millrace.server.rpc;

import io.grpc.stub.StreamObserver;
import io.millrace.api.rpc.DrainAccess;
import io.millrace.api.rpc.proto.DrainStatus;
import io.millrace.api.rpc.proto.DrainerGrpc;
import io.millrace.api.rpc.proto.ListDrainStatusRequest;
import io.millrace.api.rpc.proto.StartDrainRequest;
import io.millrace.api.rpc.proto.UndoDrainRequest;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/** The drain over the admin RPC. For any thread. */
public final class DrainService extends DrainerGrpc.DrainerImplBase {
    private final DrainControl drain;
    private final String secret = UUID.randomUUID().toString();

    public DrainService(DrainControl drain) {
        this.drain = drain;
    }

    /** See {@link DrainAccess}. */
    public String secret() {
        return secret;
    }

    boolean isSecretIn(@Nullable String authorization) {
        return authorization != null && MessageDigest.isEqual(authorization.getBytes(StandardCharsets.UTF_8),
                DrainAccess.credentials(secret).toBasic().getBytes(StandardCharsets.UTF_8));
    }

    @Override
    public void startDrain(StartDrainRequest request, StreamObserver<DrainStatus> observer) {
        answer("StartDrain", observer, drain::start);
    }

    @Override
    public void undoDrain(UndoDrainRequest request, StreamObserver<DrainStatus> observer) {
        answer("UndoDrain", observer, drain::undo);
    }

    @Override
    public void listDrainStatus(ListDrainStatusRequest request, StreamObserver<DrainStatus> observer) {
        answer("ListDrainStatus", observer, () -> {});
    }

    private void answer(String call, StreamObserver<DrainStatus> observer, Runnable change) {
        AdminService.answer(call, observer, () -> {
            change.run();
            return drain.status();
        });
    }
}
