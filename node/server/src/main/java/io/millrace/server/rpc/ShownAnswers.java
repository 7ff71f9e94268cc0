package io.millrace.server.rpc;

import io.millrace.api.rpc.proto.Consumer;
import io.millrace.api.rpc.proto.ListConsumersResponse;
import io.millrace.api.rpc.proto.ListMembersResponse;
import io.millrace.api.rpc.proto.ListQueueResponse;
import io.millrace.api.rpc.proto.ListReplicasRequest;
import io.millrace.api.rpc.proto.ListReplicasResponse;
import io.millrace.api.rpc.proto.ListTablesResponse;
import io.millrace.api.rpc.proto.Member;
import io.millrace.api.rpc.proto.Replica;
import io.millrace.api.rpc.proto.Table;
import io.millrace.database.system.SystemTables;
import io.millrace.sql.access.Need;
import io.millrace.sql.access.Principal;
import io.millrace.sql.syntax.GrantTarget;
import io.millrace.sql.syntax.Privilege;

/** Filters lists, removing the tables and values that their system tables would not show to the caller. Pure. */
final class ShownAnswers {
    private ShownAnswers() {}

    /** @return a message of the answer's class */
    static Object of(Object request, Object answer, Principal caller) {
        return switch (answer) {
            case ListTablesResponse list -> list.toBuilder()
                    .clearTables()
                    .addAllTables(list.getTablesList()
                            .stream()
                            .filter(table -> caller.maySee(table.getDatabase(), table.getName()))
                            .map(table -> shown(table, caller))
                            .toList())
                    .build();
            case ListConsumersResponse list -> list.toBuilder()
                    .clearConsumers()
                    .addAllConsumers(list.getConsumersList()
                            .stream()
                            .filter(consumer -> caller.maySee(consumer.getDatabase(), consumer.getTable()))
                            .map(consumer -> shown(consumer, caller))
                            .toList())
                    .build();
            case ListQueueResponse list -> list.toBuilder()
                    .clearEntries()
                    .addAllEntries(list.getEntriesList()
                            .stream()
                            .filter(entry -> caller.maySee(entry.getDatabase(), entry.getTable())
                                    && caller.rowFilter(entry.getDatabase(), entry.getTable()).isEmpty())
                            .map(entry -> caller.seesWhole(entry.getDatabase(), entry.getTable()) ? entry
                                    : entry.toBuilder().clearPartName().clearLastError().build())
                            .toList())
                    .build();
            case ListReplicasResponse list when request instanceof ListReplicasRequest asked
                    && !caller.seesWhole(asked.getDatabase(), asked.getTable()) -> {
                ListReplicasResponse.Builder shown = list.toBuilder();
                shown.getReplicasBuilderList()
                        .stream()
                        .filter(Replica.Builder::hasDetail)
                        .forEach(replica -> replica.getDetailBuilder().clearLastException());
                yield shown.build();
            }
            case ListMembersResponse list when !caller.seesWhole(SystemTables.DATABASE, "macros") -> {
                ListMembersResponse.Builder shown = list.toBuilder();
                shown.getMembersBuilderList().forEach(Member.Builder::clearMacros);
                yield shown.build();
            }
            default -> answer;
        };
    }

    private static Table shown(Table table, Principal caller) {
        Table.Builder shown = table.toBuilder();
        if (caller.rowFilter(table.getDatabase(), table.getName()).isPresent()) {
            shown.clearRows().clearParts().clearBytes();
        }
        if (!caller.may(new Need(Privilege.SHOW_COLUMNS, GrantTarget.table(table.getDatabase(), table.getName())))
                && !caller.seesWhole(SystemTables.DATABASE, "replicas")) {
            shown.clearReplicatedPath();
        }
        return shown.build();
    }

    /** Errors may quote messages. */
    private static Consumer shown(Consumer consumer, Principal caller) {
        return caller.seesErrorsOf(consumer.getDatabase(), consumer.getTable()) || caller.may(
                new Need(Privilege.READ_DEAD_LETTERS, GrantTarget.table(consumer.getDatabase(), consumer.getTable())))
                        ? consumer
                        : consumer.toBuilder().clearExceptions().clearStateReason().build();
    }
}
