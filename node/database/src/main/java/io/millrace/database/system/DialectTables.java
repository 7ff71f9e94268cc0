package io.millrace.database.system;

import io.millrace.formats.input.InputFormats;
import io.millrace.formats.output.OutputFormats;
import io.millrace.sql.aggregate.combinator.Combinator;
import io.millrace.sql.execution.FunctionCatalog;
import io.millrace.sql.parser.SqlWords;
import io.millrace.sql.table.TableDefinition;
import io.millrace.sql.table.TableFunctionNames;
import io.millrace.sql.table.TableSource;
import io.millrace.sql.table.UserFunctions;
import io.millrace.values.error.UserException;
import io.millrace.values.registry.DataTypes;
import io.millrace.values.type.DataType;
import io.millrace.values.type.Field;
import io.millrace.values.type.NullableType;
import io.millrace.values.type.TypeFamily;
import java.time.ZoneId;
import java.util.List;
import java.util.stream.Stream;

/** The names that statements may use: types, functions, table functions, formats, keywords and time zones. */
final class DialectTables {
    private DialectTables() {}

    static List<TableSource> all(NodeFacts node) {
        return List.of(typeFamilies(), functions(node), formats(), completions(),
                new RowTable("table_functions", Disclosure.OPEN,
                        "name String\ndescription String\nallow_readonly UInt8",
                        (sink, _) -> TableFunctionNames.ALL.forEach(name -> sink.row(name, "", true))),
                new RowTable("aggregate_function_combinators", Disclosure.OPEN, "name String\nis_internal UInt8",
                        (sink, _) -> Stream.of(Combinator.values()).forEach(each -> sink.row(each.suffix(), false))),
                new RowTable("keywords", Disclosure.OPEN, "keyword String",
                        (sink, _) -> SqlWords.keywords().forEach(sink::row)),
                new RowTable("time_zones", Disclosure.OPEN, "time_zone String",
                        (sink, _) -> ZoneId.getAvailableZoneIds().stream().sorted().forEach(sink::row)));
    }

    /** clickhouse-client reads this when it starts, for the Tab key. */
    private static SystemView completions() {
        DataType text = DataTypes.parse("String");
        List<Field> columns = List.of(new Field("word", text), new Field("context", text),
                new Field("belongs", new NullableType(text)));
        return new SystemView(TableDefinition.plain(SystemTables.DATABASE, "completions", "View", columns),
                viewer -> """
                SELECT name AS word, 'database' AS context, NULL AS belongs FROM system.databases
                UNION ALL SELECT name, 'table', database FROM system.tables
                UNION ALL SELECT name, 'column', table FROM system.columns
                UNION ALL SELECT name, 'dictionary', NULL FROM %s
                UNION ALL SELECT name, 'function', NULL FROM system.functions
                UNION ALL SELECT f.name || c.name, 'aggregate function combinator pair', NULL
                    FROM system.functions AS f CROSS JOIN system.aggregate_function_combinators AS c WHERE f.is_aggregate
                UNION ALL SELECT name, 'table engine', NULL FROM system.table_engines
                UNION ALL SELECT name, 'table function', NULL FROM system.table_functions
                UNION ALL SELECT name, 'format', NULL FROM system.formats
                UNION ALL SELECT name, 'data type', NULL FROM system.data_type_families
                UNION ALL SELECT name, 'setting', NULL FROM system.settings
                UNION ALL SELECT name, 'merge tree setting', NULL FROM system.merge_tree_settings
                UNION ALL SELECT keyword, 'keyword', NULL FROM system.keywords
                UNION ALL SELECT DISTINCT cluster, 'cluster', NULL FROM %s
                UNION ALL SELECT macro, 'macro', NULL FROM %s
                UNION ALL SELECT DISTINCT policy_name, 'policy', NULL FROM %s""".formatted(
                        SystemView.ifGranted(viewer, "dictionaries", "'' AS name"),
                        SystemView.ifGranted(viewer, "clusters", "'' AS cluster"),
                        SystemView.ifGranted(viewer, "macros", "'' AS macro"),
                        SystemView.ifGranted(viewer, "storage_policies", "'' AS policy_name")));
    }

    private static RowTable typeFamilies() {
        return new RowTable("data_type_families", Disclosure.OPEN, """
                name String
                case_insensitive UInt8
                alias_to String
                """, (sink, _) -> {
            for (TypeFamily family : DataTypes.families()) {
                String meant = meantBy(family.names().getFirst());
                family.names().forEach(name -> sink.row(name, family.isAnyCase(), name.equals(meant) ? "" : meant));
            }
        });
    }

    /** The columns with ClickHouse's documentation are empty. */
    private static RowTable functions(NodeFacts node) {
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

    private static String meantBy(String name) {
        try {
            return DataTypes.parse(name).text().replaceFirst("\\(.*", "");
        } catch (UserException needsParameters) {
            return name; // every alias can stand without parameters
        }
    }

    private static RowTable formats() {
        return new RowTable("formats", Disclosure.OPEN, """
                name String
                is_input UInt8
                is_output UInt8
                """,
                (sink, _) -> Stream.concat(InputFormats.names().stream(), OutputFormats.WITHOUT_READER.stream())
                        .distinct()
                        .sorted()
                        .forEach(name -> sink.row(name, InputFormats.isKnown(name), OutputFormats.isKnown(name))));
    }
}
