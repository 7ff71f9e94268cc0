package io.millrace.server.rpc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.health.v1.HealthCheckRequest;
import io.grpc.health.v1.HealthCheckResponse.ServingStatus;
import io.grpc.health.v1.HealthGrpc;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.protobuf.services.ProtoReflectionServiceV1;
import io.grpc.reflection.v1.ServerReflectionGrpc;
import io.grpc.stub.ClientCalls;
import io.grpc.stub.MetadataUtils;
import io.millrace.api.http.Credentials;
import io.millrace.api.rpc.proto.AdminGrpc;
import io.millrace.api.rpc.proto.AdminGrpc.AdminBlockingStub;
import io.millrace.api.rpc.proto.BackupsGrpc;
import io.millrace.api.rpc.proto.FailpointControlGrpc;
import io.millrace.api.rpc.proto.ListMembersRequest;
import io.millrace.api.rpc.proto.PauseConsumptionRequest;
import io.millrace.api.rpc.proto.RebalancerGrpc;
import io.millrace.catalog.access.credential.Networks;
import io.millrace.catalog.access.credential.Password;
import io.millrace.server.config.User;
import io.millrace.server.failpoint.ArmedFailpoints;
import io.millrace.server.login.Authentication;
import io.millrace.server.login.ConfiguredLogins;
import io.millrace.sql.access.Identity;
import io.millrace.sql.access.Principal;
import io.millrace.sql.settings.QuerySettings;
import io.millrace.sql.settings.SettingValues;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The admin RPC of a node with passwords, over loopback. */
final class CallerCheckTest {
    private final Authentication authentication = ConfiguredLogins.of(
            Map.of("default", new User(Password.plain("s3cret")), "reader",
                    new User(Password.plain("pw"), Networks.ALL,
                            SettingValues.DEFAULTS.with(QuerySettings.READONLY, "1"))));
    private AdminServer server;
    private ManagedChannel channel;

    @BeforeEach
    void start() {
        server = new FakeAdminSource("node1", 0).serve("127.0.0.1", 0, authentication, Optional.empty(),
                Optional.of(new ArmedFailpoints()));
        channel = NettyChannelBuilder.forAddress("127.0.0.1", server.port()).usePlaintext().build();
    }

    @AfterEach
    void stop() {
        channel.shutdownNow();
        server.close();
    }

    private AdminBlockingStub as(String user, String password) {
        Metadata headers = new Metadata();
        headers.put(CallerCheck.AUTHORIZATION, new Credentials(user, password).toBasic());
        return AdminGrpc.newBlockingStub(channel)
                .withDeadlineAfter(30, TimeUnit.SECONDS)
                .withInterceptors(MetadataUtils.newAttachHeadersInterceptor(headers));
    }

    private static void refused(Runnable call, Status.Code code, String... parts) {
        assertThatThrownBy(call::run).isInstanceOfSatisfying(StatusRuntimeException.class,
                e -> assertThat(e.getStatus().getCode()).isEqualTo(code)).hasMessageContainingAll(parts);
    }

    private static void look(AdminBlockingStub stub) {
        assertThat(stub.listMembers(ListMembersRequest.getDefaultInstance()).getNode()).isEqualTo("node1");
    }

    @Test
    void letsInWhoHasThePassword() {
        look(as("default", "s3cret"));
        refused(() -> look(as("default", "wrong")), Status.Code.UNAUTHENTICATED, "Code: 516", "default");
        assertThat(authentication.wrongPasswordsTotal()).isEqualTo(1);
        refused(() -> look(AdminGrpc.newBlockingStub(channel)), Status.Code.UNAUTHENTICATED, "Code: 194",
                "--password");
    }

    @Test
    void everybodyMayAskForHealthAndNobodyElseForReflection() {
        HealthCheckRequest request = HealthCheckRequest.newBuilder().setService(AdminGrpc.SERVICE_NAME).build();
        assertThat(HealthGrpc.newBlockingStub(channel).check(request).getStatus()).isEqualTo(ServingStatus.SERVING);
        refused(() -> ClientCalls
                .blockingServerStreamingCall(channel, ServerReflectionGrpc.getServerReflectionInfoMethod()
                        .toBuilder()
                        .setType(MethodDescriptor.MethodType.SERVER_STREAMING)
                        .build(), io.grpc.CallOptions.DEFAULT,
                        io.grpc.reflection.v1.ServerReflectionRequest.getDefaultInstance())
                .next(), Status.Code.UNAUTHENTICATED, "Code: 194");
    }

    @Test
    void aReadonlyUserLooksAndChangesNothing() {
        look(as("reader", "pw"));
        refused(() -> as("reader", "pw").pauseConsumption(PauseConsumptionRequest.getDefaultInstance()),
                Status.Code.PERMISSION_DENIED, "Code: 164", "reader", "PauseConsumption");
    }

    @Test
    void aMethodThatNobodyListedIsClosed() {
        CallNeeds.Rule rule = CallNeeds
                .of(AdminGrpc.getListTablesMethod().toBuilder().setFullMethodName("millrace.New/ListSecrets").build());
        assertThat(rule.effect()).isEqualTo(CallNeeds.Effect.CHANGES);
        assertThatThrownBy(() -> rule.check().accept(Principal.of(new Identity.Stored(new UUID(0, 1), "ann")), ""))
                .hasMessageContaining("the grant ALL ON *.*");
    }

    @Test
    void knowsWhichCallsChangeSomething() {
        List<String> changes = Stream
                .of(AdminGrpc.getServiceDescriptor(), FailpointControlGrpc.getServiceDescriptor(),
                        RebalancerGrpc.getServiceDescriptor(), BackupsGrpc.getServiceDescriptor(),
                        ProtoReflectionServiceV1.newInstance().bindService().getServiceDescriptor())
                .flatMap(service -> service.getMethods().stream())
                .filter(method -> CallNeeds.of(method).effect() != CallNeeds.Effect.LOOKS)
                .map(MethodDescriptor::getBareMethodName)
                .toList();
        assertThat(changes).containsExactlyInAnyOrder("PauseConsumption", "ResumeConsumption", "SeekConsumption",
                "StartRebalance", "StopRebalance", "ArmFailpoint", "DisarmFailpoint", "StartBackup", "StartRestore",
                "PlanRestore", "CancelBackupJob", "VerifyBackup", "DeleteBackup");
    }
}
