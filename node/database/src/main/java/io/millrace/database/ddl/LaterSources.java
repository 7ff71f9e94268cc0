package io.millrace.database.ddl;

import static io.millrace.database.ddl.LaterFeature.fifth;

import io.millrace.sql.settings.ViewSettings;
import io.millrace.sql.syntax.Expression;
import io.millrace.sql.syntax.FromItem;
import io.millrace.sql.syntax.Query;
import io.millrace.sql.syntax.Setting;
import io.millrace.sql.syntax.SyntaxTrees;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Finds the forms of FROM, WITH, set operations and asterisks that level 4 lacks. */
final class LaterSources {
    private LaterSources() {}

    /** @param node of a syntax tree; the nodes below it are asked about separately */
    static Stream<LaterFeature> of(Record node) {
        return switch (node) {
            case Query.UnionMode mode -> fifth(mode.operation() != Query.SetOperation.UNION, mode.text());
            case Query.Union union -> fifth(sharesWith(union), "a name from WITH in a later member of UNION");
            case Query.WithElement.CommonTable table when table.isRecursive() -> fifth("WITH RECURSIVE");
            case Query.WithElement.CommonTable table -> fifth(!table.columns().isEmpty(), "a list of columns in WITH");
            case FromItem.Join join when join.isNatural() -> fifth("NATURAL JOIN");
            case FromItem.Join join when join.kind() == FromItem.JoinKind.PASTE -> fifth("PASTE JOIN");
            case FromItem.Join join -> fifth(join.strictness() == FromItem.JoinStrictness.ASOF, "ASOF JOIN");
            // The lists of released functions cannot tell: a view may have any name, and format is a scalar function too.
            case FromItem.Function function ->
                fifth(function.database() != null || function.call().name().equalsIgnoreCase("format"),
                        "the table function " + function.call().name());
            case Expression.QueryParameter _ -> fifth("a view with parameters");
            case Expression.ColumnTransformer.Except except -> fifth(except.isStrict(), "EXCEPT STRICT");
            case Expression.ColumnTransformer.Replace replace -> fifth(replace.isStrict(), "REPLACE STRICT");
            case Expression.ColumnTransformer.ApplyFunction _ -> fifth("APPLY");
            case Expression.ColumnTransformer.ApplyLambda _ -> fifth("APPLY");
            case Setting setting ->
                fifth(setting.name().equals(ViewSettings.MARK), "a setting for joins, unions or limits in a view");
            default -> Stream.empty();
        };
    }

    private static boolean sharesWith(Query.Union union) {
        Set<String> shared = union.sharedWith().stream().map(LaterSources::nameIn).collect(Collectors.toSet());
        return SyntaxTrees.any(union.members().subList(1, union.members().size()),
                node -> shared.contains(nameIn(node)));
    }

    /** The name that a node gives in WITH, or may take from there. */
    private static String nameIn(Object node) {
        return switch (node) {
            case Query.WithElement.CommonTable table -> table.name();
            case Query.WithElement.Named named -> named.expression().alias();
            case FromItem.Table table when table.name().database() == null -> table.name().name();
            case Expression.Identifier name -> name.parts().getFirst();
            case Expression.FunctionCall call -> call.name();
            default -> "";
        };
    }
}
