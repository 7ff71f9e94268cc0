package io.millrace.server.rpc;

import com.google.protobuf.MessageOrBuilder;
import com.google.protobuf.TextFormat;
import io.grpc.Context;
import io.grpc.Contexts;
import io.grpc.ForwardingServerCall;
import io.grpc.ForwardingServerCallListener;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.Status;
import io.millrace.catalog.access.Principals;
import io.millrace.database.audit.AuditTrail;
import io.millrace.database.session.ClientFacts;
import io.millrace.server.login.Verdict;
import io.millrace.sql.access.Principal;
import io.millrace.sql.settings.QuerySettings;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Checks the calls of an authenticated user against its grants, and records them in the audit trail. For any thread. */
public record CallRights(Principals principals, AuditTrail audit) {
    private static final Context.Key<Verdict.Known> USER = Context.key("user");
    private static final Context.Key<Principal> CALLER = Context.key("principal");
    private static final Context.Key<ClientFacts> CLIENT = Context.key("client");

    /** Who has made the call that this thread answers. */
    static Verdict.Known user() {
        return Objects.requireNonNull(USER.get(), "no call");
    }

    /** With its rights, for the thread that answers the call. */
    static Principal caller() {
        return Objects.requireNonNull(CALLER.get(), "no call");
    }

    /** For the thread that answers the call. */
    static ClientFacts client() {
        return Objects.requireNonNull(CLIENT.get(), "no call");
    }

    <Q, A> ServerCall.Listener<Q> start(Verdict.Known user, ClientFacts client, ServerCall<Q, A> call, Metadata headers,
            ServerCallHandler<Q, A> next) {
        Principal caller;
        try {
            caller = principals.admit(user.principal(true));
        } catch (UserException e) {
            return CallerCheck.refuse(call, e);
        }
        // Here a user's own profile in the configuration has the last word, also to lift readonly.
        if (!user.settings().isSet(QuerySettings.READONLY)
                && caller.rights().profile().values().get(QuerySettings.READONLY) != 0) {
            caller = caller.readOnly("readonly is set in the user's profile");
        }
        CheckedCall<Q, A> checked = new CheckedCall<>(call, caller, client, audit);
        if (caller.isReadOnly() && checked.rule.effect() != CallNeeds.Effect.LOOKS) {
            return checked.deny("", new UserException(ErrorCode.READONLY, "User " + user.name()
                    + " has a readonly profile, and " + checked.method()
                    + " needs write access. Connect as another user"));
        }
        Context context = Context.current().withValues(USER, user, CALLER, caller, CLIENT, client);
        return checked.before(Contexts.interceptCall(context, checked, headers, next));
    }

    /** gRPC hands it from thread to thread, one at a time. */
    private static final class CheckedCall<Q, A> extends ForwardingServerCall.SimpleForwardingServerCall<Q, A> {
        private final Principal caller;
        private final ClientFacts client;
        private final AuditTrail audit;
        private final CallNeeds.Rule rule;
        private Object request = "";
        private AuditTrail.@Nullable Act change;
        private boolean isDenied;

        CheckedCall(ServerCall<Q, A> call, Principal caller, ClientFacts client, AuditTrail audit) {
            super(call);
            this.caller = caller;
            this.client = client;
            this.audit = audit;
            this.rule = CallNeeds.of(call.getMethodDescriptor());
        }

        String method() {
            return String.valueOf(getMethodDescriptor().getBareMethodName());
        }

        /** The service gets only a request that is allowed. */
        ServerCall.Listener<Q> before(ServerCall.Listener<Q> service) {
            return new ForwardingServerCallListener.SimpleForwardingServerCallListener<>(service) {
                @Override
                public void onMessage(Q message) {
                    if (!isDenied && admits(message)) {
                        super.onMessage(message);
                    }
                }

                @Override
                public void onHalfClose() {
                    if (!isDenied) {
                        super.onHalfClose();
                    }
                }
            };
        }

        private boolean admits(Q message) {
            request = message;
            try {
                rule.check().accept(caller, message);
            } catch (UserException e) {
                var _ = deny(arguments(), e);
                return false;
            }
            if (rule.effect() == CallNeeds.Effect.CHANGES) {
                change = act(arguments());
                audit.changing(change);
            }
            return true;
        }

        /** Requests with secrets are those that run a statement, and never come here. */
        private String arguments() {
            return " " + TextFormat.printer().emittingSingleLine(true).printToString((MessageOrBuilder) request);
        }

        ServerCall.Listener<Q> deny(String arguments, UserException why) {
            isDenied = true;
            audit.denied(act(arguments), why.describe());
            return CallerCheck.refuse(delegate(), why);
        }

        private AuditTrail.Act act(String arguments) {
            return new AuditTrail.Act(caller.user(), client, "", "", (method() + arguments).strip());
        }

        @Override
        @SuppressWarnings("unchecked") // it is of the answer's class
        public void sendMessage(A answer) {
            super.sendMessage((A) ShownAnswers.of(request, answer, caller));
        }

        @Override
        public void close(Status status, Metadata trailers) {
            if (change != null && !status.isOk()) {
                audit.changeFailed(change, String.valueOf(status.getDescription()));
            }
            super.close(status, trailers);
        }
    }
}
