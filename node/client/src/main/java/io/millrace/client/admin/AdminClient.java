package io.millrace.client.admin;

import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptor;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.stub.AbstractStub;
import io.grpc.stub.MetadataUtils;
import io.millrace.api.rpc.CurrentSslContext;
import io.millrace.api.rpc.ErrorTrailers;
import io.millrace.api.rpc.proto.AdminGrpc;
import io.millrace.api.rpc.proto.AdminGrpc.AdminBlockingStub;
import io.millrace.api.rpc.proto.BackupsGrpc;
import io.millrace.api.rpc.proto.BackupsGrpc.BackupsBlockingStub;
import io.millrace.api.rpc.proto.DrainStatus;
import io.millrace.api.rpc.proto.DrainerGrpc;
import io.millrace.api.rpc.proto.DrainerGrpc.DrainerBlockingStub;
import io.millrace.api.rpc.proto.FailpointControlGrpc;
import io.millrace.api.rpc.proto.FailpointControlGrpc.FailpointControlBlockingStub;
import io.millrace.api.rpc.proto.ListMembersRequest;
import io.millrace.api.rpc.proto.ListMembersResponse;
import io.millrace.api.rpc.proto.ListRecoveryStatusRequest;
import io.millrace.api.rpc.proto.RebalancerGrpc;
import io.millrace.api.rpc.proto.RebalancerGrpc.RebalancerBlockingStub;
import io.millrace.api.rpc.proto.RecoverEvent;
import io.millrace.api.rpc.proto.RecoverRequest;
import io.millrace.api.rpc.proto.RecovererGrpc;
import io.millrace.api.rpc.proto.RecoveryStatus;
import io.millrace.client.admin.AdminCallException.Kind;
import io.millrace.client.login.TlsOptions;
import io.millrace.coordination.tls.TlsFiles;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * One node's admin RPC. Connects at the first call. Every call waits for its answer, at most the timeout, and throws
 * {@link AdminCallException} when there is none. For any thread.
 */
public final class AdminClient implements AutoCloseable {
    private static final int MAX_ANSWER_BYTES = 64 << 20;
    private static final int MAX_TRAILER_BYTES = 64 << 10;
    private static final int CLOSE_SECONDS = 2;
    private static final String NO_RECOVERY = "cannot recover ZooKeeper: its release is too old";
    private static final Metadata.Key<String> AUTHORIZATION = Metadata.Key.of("authorization",
            Metadata.ASCII_STRING_MARSHALLER);

    private final String host;
    private final String address;
    private final Duration timeout;
    private final boolean isSecure;
    private final ManagedChannel channel;

    private AdminClient(String host, String address, Duration timeout, boolean isSecure, ManagedChannel channel) {
        this.host = host;
        this.address = address;
        this.timeout = timeout;
        this.isSecure = isSecure;
        this.channel = channel;
    }

    /**
     * @param timeout of each call
     * @param authorization asked for each call, for the metadata of that name
     * @param tls empty for a plain connection
     */
    public static AdminClient of(String host, int port, Duration timeout, Optional<Supplier<String>> authorization,
            Optional<TlsFiles> tls) {
        NettyChannelBuilder builder = NettyChannelBuilder.forAddress(host, port)
                .maxInboundMessageSize(MAX_ANSWER_BYTES)
                .maxInboundMetadataSize(MAX_TRAILER_BYTES);
        tls.ifPresentOrElse(files -> builder.sslContext(CurrentSslContext.ofClient(files)), builder::usePlaintext);
        authorization.ifPresent(value -> builder.intercept(new ClientInterceptor() {
            @Override
            public <Q, A> ClientCall<Q, A> interceptCall(MethodDescriptor<Q, A> method, CallOptions call,
                    Channel next) {
                Metadata headers = new Metadata();
                headers.put(AUTHORIZATION, value.get());
                return MetadataUtils.newAttachHeadersInterceptor(headers).interceptCall(method, call, next);
            }
        }));
        return new AdminClient(host, host + ":" + port, timeout, tls.isPresent(), builder.build());
    }

    <T> T admin(Function<AdminBlockingStub, T> body) {
        return callChannel(() -> body.apply(timed(AdminGrpc.newBlockingStub(channel))));
    }

    ListMembersResponse members() {
        return admin(stub -> stub.listMembers(ListMembersRequest.getDefaultInstance()));
    }

    <T> T backups(Function<BackupsBlockingStub, T> body) {
        return callOptional("has no backups; upgrade it",
                () -> body.apply(timed(BackupsGrpc.newBlockingStub(channel))));
    }

    DrainStatus drain(Function<DrainerBlockingStub, DrainStatus> body) {
        return callOptional("cannot be drained; stop it as it is",
                () -> body.apply(timed(DrainerGrpc.newBlockingStub(channel))));
    }

    /** It has no deadline, because it takes as long as the tree is large. */
    void recover(RecoverRequest request, Consumer<RecoverEvent> events) {
        channel.resetConnectBackoff();
        var _ = callOptional(NO_RECOVERY, () -> {
            RecovererGrpc.newBlockingStub(channel).recover(request).forEachRemaining(events);
            return request;
        });
    }

    RecoveryStatus recoveryStatus() {
        channel.resetConnectBackoff(); // the port closes for a moment
        return callOptional(NO_RECOVERY,
                () -> timed(RecovererGrpc.newBlockingStub(channel))
                        .listRecoveryStatus(ListRecoveryStatusRequest.getDefaultInstance()));
    }

    <T> T rebalancer(Function<RebalancerBlockingStub, T> body) {
        return callOptional("cannot rebalance; upgrade it",
                () -> body.apply(timed(RebalancerGrpc.newBlockingStub(channel))));
    }

    <T> T failpoints(Function<FailpointControlBlockingStub, T> body) {
        return callOptional(
                "has no failpoints; they are for tests, and need test.failpoints: true in its configuration",
                () -> body.apply(timed(FailpointControlGrpc.newBlockingStub(channel))));
    }

    /** @param lack what to say of a node that does not have the service */
    private <T> T callOptional(String lack, Supplier<T> body) {
        return callChannel(() -> {
            try {
                return body.get();
            } catch (StatusRuntimeException e) {
                if (e.getStatus().getCode() == Status.Code.UNIMPLEMENTED && !isAnswered(e)) {
                    throw new AdminCallException(Kind.REFUSED, "the node at " + address + " " + lack, e);
                }
                throw e;
            }
        });
    }

    private static boolean isAnswered(StatusRuntimeException e) {
        Metadata trailers = e.getTrailers();
        return trailers != null && trailers.containsKey(ErrorTrailers.ANSWERED);
    }

    private <S extends AbstractStub<S>> S timed(S stub) {
        return stub.withDeadlineAfter(timeout.toMillis(), TimeUnit.MILLISECONDS);
    }

    private <T> T callChannel(Supplier<T> body) {
        try {
            // resolved here, because gRPC would write the failure to a log of its own
            InetAddress.getByName(host);
            return body.get();
        } catch (UnknownHostException e) {
            throw unreachable("the host name is unknown. Check its spelling, or give an address, such as 127.0.0.1", e);
        } catch (StatusRuntimeException e) {
            throw failure(e);
        }
    }

    private AdminCallException unreachable(String why, Exception e) {
        return new AdminCallException(Kind.UNREACHABLE, "cannot reach the admin RPC at " + address + ": " + why, e);
    }

    private AdminCallException failure(StatusRuntimeException e) {
        if (isAnswered(e)) {
            return new AdminCallException(Kind.REFUSED, String.valueOf(e.getStatus().getDescription()), e);
        }
        return unreachable(why(e.getStatus()), e);
    }

    private String why(Status status) {
        if (isConnectionRefused(status)) {
            return "the connection is refused. Check that the node runs there (millrace server), that its rpc_port is this"
                    + " port, and that its listen_host takes connections from here";
        }
        Optional<String> distrust = isSecure ? TlsOptions.explain(status.getCause()) : Optional.empty();
        if (distrust.isPresent()) {
            return distrust.get();
        }
        if (status.getCode() == Status.Code.DEADLINE_EXCEEDED) {
            return "no answer within " + timeout.toMillis()
                    + " ms. The node may hang, wait for ZooKeeper, or be behind a"
                    + " firewall; --timeout SECONDS waits longer";
        }
        // gRPC adds Netty's pipeline to the description, on a line of its own.
        String detail = status.getDescription() == null ? ""
                : ", " + status.getDescription().lines().findFirst().orElse("");
        return "the service on that port is not the admin RPC, or it hangs or has just stopped (" + status.getCode()
                + detail
                + "). Check that the port is the node's rpc_port, and not its http_port"
                + (isSecure ? "" : "; a node with rpc_secure needs --secure");
    }

    private static boolean isConnectionRefused(Status status) {
        for (Throwable cause = status.getCause(); cause != null; cause = cause.getCause()) {
            if (cause instanceof ConnectException) {
                return true;
            }
        }
        return false;
    }

    /** Ends the connection; running calls fail. */
    @Override
    public void close() {
        channel.shutdownNow();
        try {
            channel.awaitTermination(CLOSE_SECONDS, TimeUnit.SECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
