package io.millrace.database.system;

import io.millrace.sql.access.Principal;
import io.millrace.sql.table.TableDefinition;
import io.millrace.sql.table.TableSource;
import io.millrace.values.registry.DataTypes;
import io.millrace.values.type.Field;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The views of the SQL standard over system tables. The database, each view and each column have a lower and an upper case name. */
final class InformationSchema {
    private static final String YES_NO = "Enum8('NO' = 0, 'YES' = 1)";

    private InformationSchema() {}

    static List<TableSource> views() {
        return Stream.of(schemata(), tables(), viewsView(), columns(), keys(), references(), statistics(), engines())
                .flatMap(ViewPlan::spellings)
                .toList();
    }

    private static ViewPlan schemata() {
        return new ViewPlan("schemata", "system.databases AS s")
                .text("catalog_name schema_name", "s.name")
                .text("schema_owner", "'default'")
                .nulls("default_character_set_catalog default_character_set_schema default_character_set_name sql_path");
    }

    private static ViewPlan tables() {
        return new ViewPlan("tables",
                viewer -> """
                system.tables AS s LEFT JOIN (
                    SELECT database, table, sum(primary_key_size) AS index_bytes FROM %s WHERE active GROUP BY database, table
                ) AS p ON s.database = p.database AND s.name = p.table""".formatted(SystemView.ifGranted(viewer,
                        "parts", "'' AS database, '' AS table, 0 AS primary_key_size, 0 AS active")))
                .text("table_catalog table_schema", "s.database")
                .text("table_name", "s.name")
                .text("table_type",
                        "CASE WHEN s.has_own_data THEN 'BASE TABLE' WHEN endsWith(s.engine, 'View') THEN 'VIEW'"
                                + " WHEN s.database = 'system' THEN 'SYSTEM VIEW' ELSE 'FOREIGN TABLE' END")
                .number("table_rows", "s.total_rows")
                .number("data_length", "s.total_bytes")
                .number("index_length", "p.index_bytes")
                .optionalText("table_collation", "'utf8mb4_0900_ai_ci'")
                .optionalText("table_comment", "s.comment");
    }

    private static ViewPlan viewsView() {
        return new ViewPlan("views", "system.tables AS s WHERE endsWith(s.engine, 'View')")
                .text("table_catalog table_schema", "s.database")
                .text("table_name", "s.name")
                .text("view_definition", "s.as_select")
                .text("check_option", "'NONE'")
                .add("is_updatable", YES_NO, "0")
                .add("is_insertable_into", YES_NO, "s.engine != 'View'")
                .add("is_trigger_updatable is_trigger_deletable is_trigger_insertable_into", YES_NO, "0");
    }

    private static ViewPlan columns() {
        return new ViewPlan("columns", "system.columns AS s")
                .text("table_catalog table_schema", "s.database")
                .text("table_name", "s.table")
                .text("column_name", "s.name")
                .add("ordinal_position", "UInt64", "s.position")
                .text("column_default", "s.default_expression")
                .text("is_nullable", "startsWith(s.type, 'Nullable(')")
                .text("data_type", "s.type")
                .number("character_maximum_length character_octet_length", "s.character_octet_length")
                .number("numeric_precision", "s.numeric_precision")
                .number("numeric_precision_radix", "s.numeric_precision_radix")
                .number("numeric_scale", "s.numeric_scale")
                .number("datetime_precision", "s.datetime_precision")
                .nulls("character_set_catalog character_set_schema character_set_name")
                .nulls("collation_catalog collation_schema collation_name domain_catalog domain_schema domain_name")
                .optionalText("extra",
                        "CASE s.default_kind WHEN 'ALIAS' THEN 'VIRTUAL GENERATED' WHEN 'MATERIALIZED' THEN 'STORED GENERATED'"
                                + " WHEN 'DEFAULT' THEN 'DEFAULT_GENERATED' ELSE '' END")
                .text("column_comment", "s.comment")
                .text("column_type", "s.type");
    }

    private static ViewPlan keys() {
        return new ViewPlan("key_column_usage", "system.columns AS s WHERE s.is_in_primary_key")
                .text("constraint_catalog", "'def'")
                .text("constraint_schema", "s.database")
                .optionalText("constraint_name", "'PRIMARY'")
                .text("table_catalog", "'def'")
                .text("table_schema", "s.database")
                .text("table_name", "s.table")
                .optionalText("column_name", "s.name")
                .add("ordinal_position", "UInt32", "1") // for every column, as in ClickHouse
                .add("position_in_unique_constraint", "Nullable(UInt32)", "NULL")
                .nulls("referenced_table_schema referenced_table_name referenced_column_name");
    }

    /** Empty: there are no foreign keys. */
    private static ViewPlan references() {
        return new ViewPlan("referential_constraints", "numbers(0)")
                .text("constraint_catalog constraint_schema", "''")
                .nulls("constraint_name")
                .text("unique_constraint_catalog unique_constraint_schema", "''")
                .nulls("unique_constraint_name")
                .text("match_option update_rule delete_rule table_name referenced_table_name", "''");
    }

    /** Empty, as in ClickHouse. */
    private static ViewPlan statistics() {
        return new ViewPlan("statistics", "numbers(0)")
                .text("table_catalog table_schema table_name", "''")
                .add("non_unique", "Int32", "0")
                .text("index_schema", "''")
                .nulls("index_name")
                .add("seq_in_index", "UInt32", "0")
                .nulls("column_name collation")
                .add("cardinality sub_part", "Nullable(Int64)", "NULL")
                .nulls("packed")
                .text("nullable index_type comment index_comment is_visible", "''")
                .nulls("expression");
    }

    private static ViewPlan engines() {
        return new ViewPlan("engines", "system.table_engines AS s").text("engine", "s.name")
                .text("support", "if(s.name = 'MergeTree', 'DEFAULT', 'YES')");
    }

    private static Stream<String> bothCases(String name) {
        return Stream.of(name, name.toUpperCase(Locale.ROOT));
    }

    /** Collects the columns of a view. Several names, separated by spaces, give several columns with the same value. */
    private static final class ViewPlan {
        private final String name;
        private final Function<Principal, String> from;
        private final Map<Field, String> values = new LinkedHashMap<>();

        ViewPlan(String name, String from) {
            this(name, _ -> from);
        }

        ViewPlan(String name, Function<Principal, String> from) {
            this.name = name;
            this.from = from;
        }

        ViewPlan add(String names, String type, String value) {
            for (String column : names.split(" ", -1)) {
                values.put(new Field(column, DataTypes.parse(type)), "CAST(" + value + " AS " + type + ")");
            }
            return this;
        }

        ViewPlan text(String names, String value) {
            return add(names, "String", value);
        }

        ViewPlan optionalText(String names, String value) {
            return add(names, "Nullable(String)", value);
        }

        ViewPlan number(String names, String value) {
            return add(names, "Nullable(UInt64)", value);
        }

        ViewPlan nulls(String names) {
            return optionalText(names, "NULL");
        }

        Stream<TableSource> spellings() {
            Map<Field, String> all = new LinkedHashMap<>(values);
            values.forEach(
                    (field, value) -> all.put(new Field(field.name().toUpperCase(Locale.ROOT), field.type()), value));
            String select = all.entrySet()
                    .stream()
                    .map(column -> column.getValue() + " AS " + column.getKey().name())
                    .collect(Collectors.joining(", ", "SELECT ", " FROM "));
            return bothCases("information_schema").flatMap(database -> bothCases(name).map(view -> new SystemView(
                    TableDefinition.plain(database, view, "View", List.copyOf(all.keySet())),
                    viewer -> select + from.apply(viewer))));
        }
    }
}
