package io.millrace.database.system;

import io.millrace.sql.execution.FunctionCatalog;
import io.millrace.sql.table.UserFunctions;

/** {@code system.functions}. The columns with ClickHouse's documentation are empty. */
final class FunctionTable {
    private FunctionTable() {}

    static RowTable of(NodeFacts node) {
        return new RowTable("functions", Disclosure.OPEN, """
                name String
                is_aggregate UInt8
                case_insensitive UInt8
                alias_to String
                create_query String
                origin Enum8('System' = 0, 'SQLUserDefined' = 1, 'ExecutableUserDefined' = 2, 'WasmUserDefined' = 3)
                description String
                syntax String
                arguments String
                parameters String
                returned_value String
                examples String
                introduced_in String
                categories String
                deterministic Nullable(UInt8)
                higher_order Nullable(UInt8)
                """, (sink, scan) -> {
            for (FunctionCatalog.Listed f : FunctionCatalog.all()) {
                sink.row(f.name(), f.isAggregate(), f.isAnyCase(), f.isAlias() ? f.mainName() : "", "", "System", "",
                        "", "", "", "", "", "", f.isAlias() ? "" : f.category(),
                        f.isAggregate() ? null : f.isDeterministic(), f.isAggregate() ? null : f.takesLambda());
            }
            UserFunctions created = node.catalog().functions();
            for (String name : created.byName().keySet()) {
                sink.row(name, false, false, "", created.createStatement(name), "SQLUserDefined", "", "", "", "", "",
                        "", "", "", null, null);
            }
        });
    }
}
