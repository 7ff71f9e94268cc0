package io.millrace.server.rpc;

import io.grpc.Grpc;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.StatusRuntimeException;
import io.grpc.health.v1.HealthGrpc;
import io.millrace.api.rpc.proto.DrainerGrpc;
import io.millrace.database.session.ClientFacts;
import io.millrace.server.login.Authentication;
import io.millrace.server.login.CertificateNames;
import io.millrace.server.login.Offer;
import io.millrace.server.login.Verdict;
import io.millrace.values.error.UserException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.Optional;

/**
 * Authenticates callers as the node's users, by Basic in the metadata {@code authorization}. Everybody may ask for health;
 * other calls go on to {@link CallRights}. Runs on the call's own virtual thread, so that a refusal can wait in it.
 */
final class CallerCheck implements ServerInterceptor {
    static final Metadata.Key<String> AUTHORIZATION = Metadata.Key.of("authorization",
            Metadata.ASCII_STRING_MARSHALLER);
    private static final String HOW = "Send it in the authorization metadata with the Basic or Bearer scheme;"
            + " 'millrace admin' has --user and --password for it";

    private final Authentication authentication;
    private final CallRights rights;
    private final Optional<DrainService> drain;

    CallerCheck(Authentication authentication, CallRights rights, Optional<DrainService> drain) {
        this.rights = rights;
        this.drain = drain;
        this.authentication = authentication;
    }

    @Override
    public <Q, A> ServerCall.Listener<Q> interceptCall(ServerCall<Q, A> call, Metadata headers,
            ServerCallHandler<Q, A> next) {
        MethodDescriptor<Q, A> method = call.getMethodDescriptor();
        boolean isOwnDrain = DrainerGrpc.SERVICE_NAME.equals(method.getServiceName())
                && drain.filter(service -> service.isSecretIn(headers.get(AUTHORIZATION))).isPresent();
        if (isOwnDrain || HealthGrpc.SERVICE_NAME.equals(method.getServiceName())) {
            return next.startCall(call, headers);
        }
        Verdict verdict;
        try {
            verdict = verdict(headers, call);
        } catch (UserException e) {
            return refuse(call, e);
        }
        return switch (verdict) {
            case Verdict.Known known -> rights.start(known, clientOf(call), call, headers, next);
            case Verdict.Refused refused -> {
                await(refused.delay());
                yield refuse(call, refused.why());
            }
        };
    }

    private static ClientFacts clientOf(ServerCall<?, ?> call) {
        if (!(call.getAttributes().get(Grpc.TRANSPORT_ATTR_REMOTE_ADDR) instanceof InetSocketAddress caller)) {
            throw new IllegalStateException("a call without an address");
        }
        return new ClientFacts(ClientFacts.Interface.GRPC, caller.getAddress(), "", "", "", "");
    }

    private Verdict verdict(Metadata headers, ServerCall<?, ?> call) {
        CertificateNames certificate = CertificateNames.of(call.getAttributes().get(Grpc.TRANSPORT_ATTR_SSL_SESSION));
        String authorization = headers.get(AUTHORIZATION);
        Offer offer = authorization == null ? new Offer.Nothing(HOW, certificate)
                : Offer.ofAuthorization(authorization, certificate);
        return authentication.logIn(offer, clientOf(call), () -> {});
    }

    private static void await(Duration delay) {
        try {
            Thread.sleep(delay);
        } catch (InterruptedException e) {
            // the server is closing; the call is still refused
            Thread.currentThread().interrupt();
        }
    }

    static <Q, A> ServerCall.Listener<Q> refuse(ServerCall<Q, A> call, UserException why) {
        StatusRuntimeException status = CallErrors.toStatus(call.getMethodDescriptor().getFullMethodName(), why);
        Metadata trailers = status.getTrailers();
        call.close(status.getStatus(), trailers == null ? new Metadata() : trailers);
        return new ServerCall.Listener<>() {};
    }
}
