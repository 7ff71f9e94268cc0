package io.millrace.sql.analysis.from;

import io.millrace.sql.access.Need;
import io.millrace.sql.access.Principal;
import io.millrace.sql.analysis.scope.Analyzer;
import io.millrace.sql.analysis.scope.FromClause;
import io.millrace.sql.analysis.scope.QueryLine;
import io.millrace.sql.analysis.scope.ScopeTable;
import io.millrace.sql.function.Signatures;
import io.millrace.sql.parser.SqlParser;
import io.millrace.sql.syntax.Expression;
import io.millrace.sql.syntax.FromItem;
import io.millrace.sql.syntax.GrantTarget;
import io.millrace.sql.syntax.Privilege;
import io.millrace.sql.syntax.QualifiedName;
import io.millrace.sql.syntax.Query;
import io.millrace.sql.syntax.SqlText;
import io.millrace.sql.table.TextIndexDefinition;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/**
* {@code mergeTreeTextIndex(database, table, index)}: the tokens of each part, and how many rows have them. An index here keeps only hashes,
* so this is a query of the table, and the reader's grants and row policies hold as in any other.
*/
record IndexTokens(Analyzer analyzer, FromAnalyzer from) {

    static final String FUNCTION = "mergeTreeTextIndex";
    private static final String PART = "part_name";

    /** @param text the value of an argument, if it is a string or a word */
    FromClause of(FromItem.Function function, Function<Expression, Optional<String>> text) {
        Signatures.count(FUNCTION, function.call().arguments(), 3);
        List<String> names = function.call()
                .arguments()
                .stream()
                .map(argument -> text.apply(argument)
                        .filter(name -> !name.isEmpty())
                        .orElseThrow(() -> new UserException(ErrorCode.BAD_ARGUMENTS,
                                "Table function " + FUNCTION
                                        + " takes the names of a database, a table and an index, not "
                                        + QueryLine.of(argument))))
                .toList();
        QualifiedName table = QualifiedName.of(names.get(0), names.get(1));
        TextIndexDefinition index = analyzer.tables()
                .open(table)
                .orElseThrow(() -> new UserException(ErrorCode.UNKNOWN_TABLE, "Table " + table + " does not exist"))
                .textIndexes()
                .stream()
                .filter(each -> each.name().equals(names.get(2)))
                .findFirst()
                .orElseThrow(() -> new UserException(ErrorCode.BAD_ARGUMENTS,
                        "Table " + table + " has no text index " + names.get(2)));
        // As for the column _part: the name of a part shows its partition, which a grant on some columns may hide.
        Principal reader = analyzer.context().principal();
        Need wholeTable = new Need(Privilege.SELECT, GrantTarget.table(table));
        boolean seesParts = reader.may(wholeTable);
        FromClause rows = from.subquery(analyzer.plan(query(table, index, seesParts), null), function.alias(),
                List.of());
        ScopeTable result = rows.tables().getFirst();
        return seesParts ? rows
                : rows.shownAs(result.withColumns(result.columns()
                        .stream()
                        .map(column -> !column.name().equals(PART) ? column
                                : column.hidden(GrantTarget.table(table), () -> {
                                    throw reader.denial(wholeTable.text());
                                }))
                        .toList()));
    }

    private static Query query(QualifiedName table, TextIndexDefinition index, boolean isByPart) {
        String texts = SqlText.format(index.preprocessed(index.expression()));
        String query = """
                SELECT part_name, token, count() AS cardinality FROM (
                    SELECT _index_part AS part_name,
                        arrayJoin(arrayDistinct(arrayFlatten(arrayMap(text -> tokens(ifNull(text, ''), %s), _index_texts)))) AS token
                    FROM (SELECT %s AS _index_part, %s AS _index_texts FROM %s SETTINGS final = 0))
                GROUP BY part_name, token ORDER BY part_name, token""".formatted(
                SqlText.string(index.tokenizer().text()),
                isByPart ? "CAST(_part, 'String')" : "''", index.hasArrays() ? texts : "array(" + texts + ")",
                SqlText.name(table));
        return ((Expression.Subquery) SqlParser.parseExpression("(" + query + ")")).query();
    }
}
