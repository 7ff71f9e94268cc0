package io.millrace.sql.execution;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.sql.parser.SqlParser;
import io.millrace.sql.settings.QuerySettings;
import io.millrace.sql.settings.SettingValues;
import io.millrace.sql.syntax.Expression;
import io.millrace.sql.syntax.FromItem;
import io.millrace.sql.syntax.Literal;
import io.millrace.sql.syntax.QualifiedName;
import io.millrace.sql.syntax.Query;
import io.millrace.sql.syntax.Statement;
import io.millrace.sql.syntax.SyntaxTrees;
import io.millrace.sql.table.QueryContext;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import io.millrace.values.type.Block;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/**
 * The recorded queries give the same answers when their rows are on three shards. So each function that they use is sent in a fragment.
 * {@code -Dstride=1} takes all of them.
 */
class SpreadCorpusTest {
    private static final int STRIDE = Integer.getInteger("stride", 16);
    private static final int MAX_ROWS = 2000;
    /** Their answers change by themselves, or depend on batches or on the node. */
    private static final String UNSTEADY = "(?is).*(rand|generateU|generateS|now|shuffle|sample|sleep|block|neighbor|running"
            + "|hostName|fqdn|displayName|shardNum|shardCount|isConstant|version|max_rows|max_bytes|system\\.|RECURSIVE).*";

    private MemoryShards shards;
    private int tableCount;

    @Test
    void functionsTravelWithoutChangingAnswers() throws IOException {
        List<String> queries = RecordedCase.all()
                .stream()
                .filter(each -> !each.isRefused())
                .map(each -> each.question().strip())
                .filter(text -> text.matches("(SELECT|WITH) .*") && !text.matches(UNSTEADY))
                .toList();
        List<String> differences = new ArrayList<>();
        int travelledCount = 0;
        for (int i = 0; i < queries.size(); i += STRIDE) {
            for (boolean hidesConstants : List.of(false, true)) {
                shards = new MemoryShards();
                Optional<List<String>> expected = answerOfOne(queries.get(i), hidesConstants);
                if (expected.isPresent()) {
                    List<String> actual;
                    try {
                        actual = answer(queries.get(i), hidesConstants, "all_");
                    } catch (RuntimeException e) {
                        actual = List.of(e.toString());
                    }
                    travelledCount += shards.fragments.isEmpty() ? 0 : 1;
                    if (!rounded(actual).equals(rounded(expected.get()))) {
                        differences.add("%s%n  one:    %.600s%n  spread: %.600s%n".formatted(queries.get(i),
                                expected.get(), actual));
                    }
                }
            }
        }
        assertThat(differences).isEmpty();
        assertThat(travelledCount).isGreaterThan(queries.size() / STRIDE / 2);
    }

    /** Floats are added in another order. */
    private static List<String> rounded(List<String> rows) {
        return rows.stream().map(row -> row.replaceAll("(\\.\\d{9})\\d+", "$1")).toList();
    }

    /** Empty for a query that needs tables, or a constant where this test puts a column. */
    private Optional<List<String>> answerOfOne(String sql, boolean hidesConstants) {
        try {
            return SqlParser.parse(sql).statement() instanceof Statement.SelectStatement
                    ? Optional.of(answer(sql, hidesConstants, "one_"))
                    : Optional.empty();
        } catch (UserException _) {
            return Optional.empty();
        }
    }

    private List<String> answer(String sql, boolean hidesConstants, String prefix) {
        tableCount = 0;
        List<String> rows = new ArrayList<>();
        Query query = (Query) changed(Blocks.query(sql), hidesConstants, prefix);
        QueryContext context = MemoryShards.context(1)
                .settings(SettingValues.DEFAULTS.with(QuerySettings.PREFER_GLOBAL_IN_AND_JOIN, "1"))
                .build();
        try (SelectResult result = SelectExecutor.execute(query, context, shards)) {
            rows.add(result.schema().fields().stream().map(field -> field.declaredType().text()).toList().toString());
            for (Block block = result.next(); block != null; block = result.next()) {
                rows.addAll(Blocks.text(block));
            }
            result.totals().map(Blocks::text).ifPresent(rows::addAll);
        }
        return rows.stream().sorted().toList();
    }

    /** With tables in place of table functions and of no FROM, and perhaps with columns in place of first arguments. */
    private Object changed(Object node, boolean hidesConstants, String prefix) {
        if (node instanceof FromItem.Function function) {
            return table(new FromItem.Function(function.call(), null), function.alias(), prefix);
        }
        Object copy = node instanceof Record
                ? SyntaxTrees.replaceBelow(node, Object.class, child -> changed(child, hidesConstants, prefix))
                : node;
        if (copy instanceof Query.Select s && s.from() == null) {
            return new Query.Select(s.with(), s.distinct(), s.columns(),
                    table(FromItem.Table.of(QualifiedName.of("system", "one")), null, prefix), s.prewhere(), s.where(),
                    s.groupBy(),
                    s.having(), s.orderBy(), s.limitBy(), s.limit(), s.offset(), s.settings(), s.windows(), s.qualify(),
                    s.interpolate(), s.withTies());
        }
        if (hidesConstants && copy instanceof Expression.FunctionCall call && !call.arguments().isEmpty()
                && (call.arguments().getFirst() instanceof Literal
                        || call.arguments().getFirst() instanceof Expression.ArrayExpression)) {
            List<Expression> arguments = new ArrayList<>(call.arguments());
            arguments.set(0, Expression.FunctionCall.of("materialize", arguments.getFirst()));
            return new Expression.FunctionCall(call.name(), call.parameters(), arguments);
        }
        return copy;
    }

    private FromItem table(FromItem source, String alias, String prefix) {
        Query all = new Query.Select(List.of(), false, List.of(new Expression.Asterisk(List.of(), List.of())), source,
                null, null, null,
                null, List.of(), null, Literal.IntegerLiteral.of(MAX_ROWS + 1), null, List.of());
        String name = "t" + tableCount++;
        try (SelectResult result = SelectExecutor.execute(all, MemoryShards.context(1).build(), shards)) {
            Block rows = result.next();
            if (rows == null || rows.rowCount() > MAX_ROWS || result.next() != null) {
                throw new UserException(ErrorCode.TOO_MANY_ROWS, "not one small block");
            }
            shards.with(name, rows);
        }
        return new FromItem.Table(QualifiedName.of(prefix + name), alias, false, null);
    }
}
