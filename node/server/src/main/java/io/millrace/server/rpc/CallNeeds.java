package io.millrace.server.rpc;

import io.grpc.MethodDescriptor;
import io.millrace.api.rpc.proto.AdminGrpc;
import io.millrace.api.rpc.proto.BackupsGrpc;
import io.millrace.api.rpc.proto.DrainerGrpc;
import io.millrace.api.rpc.proto.FailpointControlGrpc;
import io.millrace.api.rpc.proto.RebalancerGrpc;
import io.millrace.api.rpc.proto.RecovererGrpc;
import io.millrace.database.system.SystemTables;
import io.millrace.sql.access.Need;
import io.millrace.sql.access.Principal;
import io.millrace.sql.syntax.GrantTarget;
import io.millrace.sql.syntax.Privilege;
import java.util.HashMap;
import java.util.Map;
import java.util.function.BiConsumer;
import java.util.stream.Stream;

/** What each method of the admin RPC requires of its caller: the same as the statement or system table that does the same work. Pure. */
final class CallNeeds {
    private static final String REFLECTION = "grpc.reflection.";
    private static final Map<String, Rule> RULES = rules();
    private static final Rule OPEN = new Rule(Effect.LOOKS, (_, _) -> {});
    /** The effect of a method that is not listed here. */
    private static final Rule CLOSED = new Rule(Effect.CHANGES,
            (caller, _) -> caller.require(Need.global(Privilege.ALL)));

    private CallNeeds() {}

    enum Effect {
        /** Allowed in readonly mode. */
        LOOKS,
        /** Goes into the audit trail. */
        CHANGES,
        /** Its statement checks the grants, and goes into the audit trail. Not allowed in readonly mode. */
        RUNS_STATEMENT
    }

    /** @param check gets the request, and throws ACCESS_DENIED (497) */
    record Rule(Effect effect, BiConsumer<Principal, Object> check) {}

    static Rule of(MethodDescriptor<?, ?> method) {
        return method.getFullMethodName().startsWith(REFLECTION) ? OPEN
                : RULES.getOrDefault(method.getFullMethodName(), CLOSED);
    }

    private static Map<String, Rule> rules() {
        Map<String, Rule> rules = new HashMap<>();
        // The command line finds the nodes and the consumers of a table before it pauses or seeks.
        add(rules, AdminGrpc.getListMembersMethod(), Effect.LOOKS, (caller, _) -> {
            if (!steersConsumers(caller, GrantTarget.ALL)) {
                read(caller, "clusters");
            }
        });
        add(rules, AdminGrpc.getListConsumersMethod(), Effect.LOOKS, (caller, request) -> {
            if (request.getDatabase().isEmpty() || request.getTable().isEmpty()
                    || !steersConsumers(caller, GrantTarget.table(request.getDatabase(), request.getTable()))) {
                read(caller, "kafka_consumers");
            }
        });
        add(rules, AdminGrpc.getPauseConsumptionMethod(), Effect.CHANGES, (caller, request) -> onTable(caller,
                Privilege.SYSTEM_STREAMING_ENGINES, request.getDatabase(), request.getTable()));
        add(rules, AdminGrpc.getResumeConsumptionMethod(), Effect.CHANGES, (caller, request) -> onTable(caller,
                Privilege.SYSTEM_STREAMING_ENGINES, request.getDatabase(), request.getTable()));
        add(rules, AdminGrpc.getSeekConsumptionMethod(), Effect.CHANGES, (caller, request) -> onTable(caller,
                Privilege.SYSTEM_SEEK_CONSUMERS, request.getDatabase(), request.getTable()));
        add(rules, AdminGrpc.getListTablesMethod(), Effect.LOOKS,
                (caller, _) -> caller.requireUnfiltered(SystemTables.DATABASE, "tables"));
        add(rules, AdminGrpc.getListReplicasMethod(), Effect.LOOKS, (caller, request) -> {
            read(caller, "replicas");
            onTable(caller, Privilege.SHOW_TABLES, request.getDatabase(), request.getTable());
        });
        // Part names reveal values of rows.
        add(rules, AdminGrpc.getListPartsMethod(), Effect.LOOKS, (caller, request) -> {
            read(caller, "parts");
            caller.requireWhole(request.getDatabase(), request.getTable());
        });
        add(rules, AdminGrpc.getListQueueMethod(), Effect.LOOKS, (caller, _) -> read(caller, "replication_queue"));

        global(rules, Privilege.SYSTEM_FAILPOINT, Effect.LOOKS, FailpointControlGrpc.getListFailpointsMethod());
        global(rules, Privilege.SYSTEM_FAILPOINT, Effect.CHANGES, FailpointControlGrpc.getArmFailpointMethod(),
                FailpointControlGrpc.getDisarmFailpointMethod());
        global(rules, Privilege.SYSTEM_REBALANCE, Effect.LOOKS, RebalancerGrpc.getListRebalancePlanMethod(),
                RebalancerGrpc.getListRebalanceStatusMethod());
        global(rules, Privilege.SYSTEM_REBALANCE, Effect.CHANGES, RebalancerGrpc.getStartRebalanceMethod(),
                RebalancerGrpc.getStopRebalanceMethod());
        global(rules, Privilege.SYSTEM_DRAIN, Effect.LOOKS, DrainerGrpc.getListDrainStatusMethod());
        global(rules, Privilege.SYSTEM_DRAIN, Effect.CHANGES, DrainerGrpc.getStartDrainMethod(),
                DrainerGrpc.getUndoDrainMethod());
        global(rules, Privilege.SYSTEM_RECOVER, Effect.LOOKS, RecovererGrpc.getListRecoveryStatusMethod());
        global(rules, Privilege.SYSTEM_RECOVER, Effect.CHANGES, RecovererGrpc.getRecoverMethod());

        add(rules, BackupsGrpc.getListBackupJobsMethod(), Effect.LOOKS,
                (caller, _) -> caller.requireUnfiltered(SystemTables.DATABASE, "backups"));
        add(rules, BackupsGrpc.getListBackupsMethod(), Effect.LOOKS, (_, _) -> {});
        Stream.of(BackupsGrpc.getStartBackupMethod(), BackupsGrpc.getStartRestoreMethod(),
                BackupsGrpc.getPlanRestoreMethod(), BackupsGrpc.getCancelBackupJobMethod(),
                BackupsGrpc.getVerifyBackupMethod(), BackupsGrpc.getDeleteBackupMethod())
                .forEach(method -> add(rules, method, Effect.RUNS_STATEMENT, (_, _) -> {}));
        return Map.copyOf(rules);
    }

    @SuppressWarnings("unchecked") // a method gets only requests of its own type
    private static <Q> void add(Map<String, Rule> rules, MethodDescriptor<Q, ?> method, Effect effect,
            BiConsumer<Principal, Q> check) {
        rules.put(method.getFullMethodName(), new Rule(effect, (caller, request) -> check.accept(caller, (Q) request)));
    }

    private static void global(Map<String, Rule> rules, Privilege privilege, Effect effect,
            MethodDescriptor<?, ?>... methods) {
        for (MethodDescriptor<?, ?> method : methods) {
            add(rules, method, effect, (caller, _) -> caller.require(Need.global(privilege)));
        }
    }

    /** A list cannot apply a row policy. */
    private static void read(Principal caller, String systemTable) {
        caller.requireWhole(SystemTables.DATABASE, systemTable);
    }

    private static void onTable(Principal caller, Privilege privilege, String database, String table) {
        caller.require(new Need(privilege, GrantTarget.table(database, table)));
    }

    private static boolean steersConsumers(Principal caller, GrantTarget within) {
        return Stream.of(Privilege.SYSTEM_STREAMING_ENGINES, Privilege.SYSTEM_SEEK_CONSUMERS)
                .anyMatch(privilege -> caller.rights().grants().hasAnyIn(privilege, within));
    }
}
