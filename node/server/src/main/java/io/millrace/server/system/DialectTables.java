package io.millrace.server.system;

import io.millrace.formats.input.InputFormats;
import io.millrace.formats.output.OutputFormats;
import io.millrace.sql.aggregate.combinator.Combinator;
import io.millrace.sql.parser.SqlWords;
import io.millrace.sql.table.TableFunctionNames;
import io.millrace.values.error.UserException;
import io.millrace.values.registry.DataTypes;
import io.millrace.values.type.TypeFamily;
import java.time.ZoneId;
import java.util.List;
import java.util.stream.Stream;

/** The names that statements may use: types, functions, table functions, formats, keywords and time zones. */
final class DialectTables {
    private DialectTables() {}

    static List<RowTable> all(NodeFacts node) {
        return List.of(typeFamilies(), FunctionTable.of(node), formats(),
                new RowTable("table_functions", "name String\ndescription String\nallow_readonly UInt8",
                        (sink, _) -> TableFunctionNames.ALL.forEach(name -> sink.row(name, "", true))),
                new RowTable("aggregate_function_combinators", "name String\nis_internal UInt8",
                        (sink, _) -> Stream.of(Combinator.values()).forEach(each -> sink.row(each.suffix(), false))),
                new RowTable("keywords", "keyword String", (sink, _) -> SqlWords.keywords().forEach(sink::row)),
                new RowTable("time_zones", "time_zone String",
                        (sink, _) -> ZoneId.getAvailableZoneIds().stream().sorted().forEach(sink::row)));
    }

    private static RowTable typeFamilies() {
        return new RowTable("data_type_families", """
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

    private static String meantBy(String name) {
        try {
            return DataTypes.parse(name).text().replaceFirst("\\(.*", "");
        } catch (UserException needsParameters) {
            return name; // every alias can stand without parameters
        }
    }

    private static RowTable formats() {
        return new RowTable("formats", """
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
