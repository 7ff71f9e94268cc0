package io.millrace.database.ddl;

import static io.millrace.database.ddl.LaterFeature.newest;
import static io.millrace.database.ddl.LaterFeature.since;

import io.millrace.coordination.codec.FormatLevel;
import io.millrace.sql.parser.SqlParser;
import io.millrace.sql.syntax.DdlStatement;
import io.millrace.sql.syntax.DdlStatement.ColumnDefinition;
import io.millrace.sql.syntax.Expression;
import io.millrace.sql.syntax.FromItem;
import io.millrace.sql.syntax.Literal;
import io.millrace.sql.syntax.SqlText;
import io.millrace.sql.syntax.TypeName;
import io.millrace.values.error.UserException;
import java.lang.reflect.RecordComponent;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Finds the types and functions that older format levels lack, wherever they stand in a statement. */
final class LaterNames {
    /** Of level 1. In upper case, since some of them are known in any case. */
    private static final Set<String> TYPES = Set.of("UINT8", "UINT16", "UINT32", "UINT64", "INT8", "INT16", "INT32",
            "INT64", "FLOAT32", "FLOAT64", "BOOL", "BOOLEAN", "STRING", "UUID", "NOTHING", "FIXEDSTRING",
            "LOWCARDINALITY", "NULLABLE", "ARRAY", "ENUM8", "ENUM16", "ENUM", "DATE", "DATE32", "DATETIME",
            "DATETIME32",
            "TIMESTAMP", "DATETIME64", "DECIMAL", "NUMERIC", "DEC", "DECIMAL32", "DECIMAL64", "DECIMAL128",
            "DECIMAL256", "TINYINT", "INT1", "SMALLINT", "INT2", "INT", "INTEGER", "MEDIUMINT", "INT4", "BIGINT",
            "SIGNED", "UNSIGNED", "FLOAT", "REAL", "SINGLE", "DOUBLE", "TEXT", "TINYTEXT", "MEDIUMTEXT", "LONGTEXT",
            "BLOB", "TINYBLOB", "MEDIUMBLOB", "LONGBLOB", "CHAR", "VARCHAR", "CHARACTER", "BYTEA", "CLOB", "BINARY");

    /** Words that level 2 added to the names of the same types. */
    private static final Set<String> SYNONYMS = Set.of("FIXED", "BIT", "YEAR", "VARCHAR2", "NCHAR", "NVARCHAR",
            "VARBINARY", "PRECISION", "VARYING");

    private static final Set<String> THIRD_TYPES = Set.of("IPV4", "IPV6", "INET4", "INET6", "INT128", "INT256",
            "UINT128", "UINT256", "TUPLE", "MAP", "NESTED");
    /** Of level 3 too. Their first argument is a function, which the parser reads as a type. */
    private static final Set<String> STATE_TYPES = Set.of("AGGREGATEFUNCTION", "SIMPLEAGGREGATEFUNCTION");
    private static final Set<String> FIFTH_TYPES = Set.of("JSON", "DYNAMIC");

    private LaterNames() {}

    static Stream<LaterFeature> in(DdlStatement statement) {
        return inTrees(List.of(statement));
    }

    static Stream<LaterFeature> inTrees(List<?> syntaxTrees) {
        List<Record> nodes = nodesOf(syntaxTrees);
        Map<String, Expression> aliases = new HashMap<>();
        for (Record node : nodes) {
            if (node instanceof Expression.Aliased aliased) {
                aliases.put(aliased.alias(), aliased.expression());
            }
        }
        return nodes.stream()
                .flatMap(node -> node instanceof Expression.FunctionCall call ? call(call, aliases)
                        : Stream.concat(type(node), LaterClauses.of(node)));
    }

    static Stream<LaterFeature> in(TypeName type) {
        return nodesOf(type).stream()
                .flatMap(node -> node instanceof Expression.FunctionCall call ? call(call, Map.of()) : type(node));
    }

    private static Stream<LaterFeature> type(Record node) {
        if (node instanceof DdlStatement.IndexDefinition index && index.typeName().equals("text")) {
            return since(FormatLevel.FIFTH, "the index type text");
        }
        if (node instanceof FromItem.Function table && table.call().name().equalsIgnoreCase("format")
                && table.call().arguments().size() == 3) {
            return structureArgument(table.call().arguments().get(1));
        }
        if (!(node instanceof TypeName type)) {
            return Stream.empty();
        }
        return Pattern.compile(" ")
                .splitAsStream(type.name().toUpperCase(Locale.ROOT))
                .flatMap(word -> since(typeLevel(word), "the type " + type.name()));
    }

    private static int typeLevel(String word) {
        if (FIFTH_TYPES.contains(word)) {
            return FormatLevel.FIFTH;
        }
        if (THIRD_TYPES.contains(word) || STATE_TYPES.contains(word)) {
            return FormatLevel.THIRD;
        }
        if (SYNONYMS.contains(word)) {
            return FormatLevel.SECOND;
        }
        return TYPES.contains(word) ? FormatLevel.FIRST : FormatLevel.CURRENT;
    }

    private static Stream<LaterFeature> call(Expression.FunctionCall call, Map<String, Expression> aliases) {
        int level = ReleasedFunctions.levelOf(call.name());
        if (level > FormatLevel.FIRST && aliases.get(call.name()) instanceof Expression.Lambda) {
            return Stream.empty();
        }
        List<Expression> arguments = call.arguments()
                .stream()
                .map(a -> a instanceof Expression.Identifier name ? aliases.getOrDefault(name.joined(), a)
                        : a.withoutAlias())
                .toList();
        return Stream.concat(since(level, "the function " + call.name()),
                arguments.isEmpty() ? Stream.empty() : namesInStrings(call.name(), arguments));
    }

    /** These functions take the name of a type or of a function as a string, and it may be newer than they are. */
    private static Stream<LaterFeature> namesInStrings(String function, List<Expression> arguments) {
        boolean hasSeveral = arguments.size() > 1;
        return switch (function.toLowerCase(Locale.ROOT)) {
            case "cast", "_cast", "accuratecast", "accuratecastornull", "accuratecastordefault", "dynamicelement" ->
                hasSeveral ? typeArgument(arguments.get(1)) : Stream.empty();
            case "jsonextract", "jsonextractkeysandvalues", "defaultvalueoftypename" ->
                typeArgument(arguments.getLast());
            case "arrayreduce", "initializeaggregation" -> functionArgument(arguments.getFirst());
            case "values" -> hasSeveral ? structureArgument(arguments.getFirst()) : Stream.empty();
            case "generaterandom", "null" -> structureArgument(arguments.getFirst());
            default -> Stream.empty();
        };
    }

    private static Stream<LaterFeature> typeArgument(Expression argument) {
        if (argument instanceof Expression.FunctionCall call && call.name().equals("toTypeName")) {
            return Stream.empty(); // the value that has this type is checked by itself
        }
        return text(argument).flatMap(LaterNames::parse)
                .map(LaterNames::in)
                .orElseGet(() -> newest("the type " + SqlText.format(argument)));
    }

    private static Stream<LaterFeature> functionArgument(Expression argument) {
        Optional<String> name = text(argument).map(text -> text.replaceFirst("(?s)\\(.*", "").strip());
        return since(name.map(ReleasedFunctions::levelOf).orElse(FormatLevel.CURRENT),
                "the function " + name.orElseGet(() -> SqlText.format(argument)));
    }

    /** A list of columns reads like the inside of a tuple. Any other text is a value. */
    private static Stream<LaterFeature> structureArgument(Expression argument) {
        return text(argument).flatMap(text -> parse("Tuple(" + text + ")"))
                .stream()
                .flatMap(tuple -> tuple.arguments().stream())
                .flatMap(a -> a instanceof TypeName.Argument.Field column ? in(column.type()) : Stream.empty());
    }

    private static Optional<String> text(Expression argument) {
        return argument instanceof Literal.StringLiteral literal ? Optional.of(literal.value()) : Optional.empty();
    }

    private static Optional<TypeName> parse(String text) {
        try {
            return Optional.of(SqlParser.parseType(text));
        } catch (UserException notAType) {
            return Optional.empty();
        }
    }

    private static List<Record> nodesOf(Object tree) {
        List<Record> nodes = new ArrayList<>();
        collect(tree, nodes);
        return nodes;
    }

    /** The syntax tree is made of records and lists. Reflection also reaches the clauses that are added to it later. */
    private static void collect(@Nullable Object tree, List<Record> nodes) {
        if (tree instanceof List<?> list) {
            list.forEach(element -> collect(element, nodes));
        } else if (tree instanceof ColumnDefinition column) {
            // Not its codecs: they look like calls, but are no functions.
            collect(Arrays.asList(column.type(), column.defaultExpression(), column.ttl()), nodes);
        } else if (tree instanceof DdlStatement.IndexDefinition index) {
            nodes.add(index);
            collect(index.expression(), nodes); // nor is its type
        } else if (tree instanceof FromItem.Function view && view.database() != null) {
            nodes.add(view);
            collect(view.call().arguments(), nodes); // nor is a view with parameters
        } else if (tree instanceof TypeName type && STATE_TYPES.contains(type.name().toUpperCase(Locale.ROOT))) {
            nodes.add(type);
            List<TypeName> inner = type.arguments()
                    .stream()
                    .flatMap(a -> a instanceof TypeName.Argument.Type t ? Stream.of(t.type()) : Stream.empty())
                    .toList();
            inner.stream().limit(1).forEach(function -> nodes.add(Expression.FunctionCall.of(function.name())));
            inner.stream().skip(1).forEach(argument -> collect(argument, nodes));
        } else if (tree instanceof Record node && !(node instanceof DdlStatement.TtlDestination)) {
            nodes.add(node);
            for (RecordComponent component : node.getClass().getRecordComponents()) {
                try {
                    collect(component.getAccessor().invoke(node), nodes);
                } catch (ReflectiveOperationException e) {
                    throw new IllegalStateException("cannot read " + component, e);
                }
            }
        }
    }
}
