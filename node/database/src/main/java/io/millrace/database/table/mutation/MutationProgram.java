package io.millrace.database.table.mutation;

import io.millrace.coordination.codec.Fields;
import io.millrace.coordination.codec.ValueFormat;
import io.millrace.sql.parser.SqlParser;
import io.millrace.sql.settings.SettingValues;
import io.millrace.sql.syntax.Expression;
import io.millrace.sql.syntax.SqlText;
import io.millrace.values.type.Field;
import io.millrace.values.type.Schema;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * The durable form of a change of rows: type {@code mutation-program}, with expressions as SQL.
 *
 * @param columns   those that the steps use, as they were at submission
 * @param constants tables that the subqueries of the steps read
 * @param settings  those of the statement
 * @param filter    what the row policies of its author leave of the table. Format level 7
 */
record MutationProgram(List<UsedColumn> columns, List<Step> steps, FixedTables constants, ZoneId zone,
        SettingValues settings, Optional<Filter> filter) {
    private static final ValueFormat FORMAT = new ValueFormat("mutation-program", 1);

    record UsedColumn(int id, Field field) {}

    /** No step looks at a row that does not pass. It has a zone of its own and no settings, since the author chooses the program's. */
    record Filter(Expression condition, ZoneId zone) {}

    /**
     * Deletes or updates the rows that match.
     *
     * @param stages new values by column; each stage sees the results of those before
     */
    record Step(Optional<String> partition, Expression where, boolean isDelete, List<Map<String, Expression>> stages) {
        Stream<Expression> expressions() {
            return Stream.concat(Stream.of(where), stages.stream().flatMap(stage -> stage.values().stream()));
        }
    }

    Schema schema() {
        return new Schema(columns.stream().map(UsedColumn::field).toList());
    }

    String encode() {
        Fields f = new Fields()
                .withObjects("columns",
                        columns.stream().map(each -> FixedTables.fields(each.field()).with("id", each.id())).toList())
                .withObjects("steps", steps.stream().map(MutationProgram::fields).toList())
                .withObjects("constants", constants.encode())
                .with("zone", zone.getId())
                .withMap("settings", new TreeMap<>(settings.texts()));
        filter.ifPresent(it -> f.with("filter", SqlText.format(it.condition())).with("filterZone", it.zone().getId()));
        return FORMAT.encode(f);
    }

    private static Fields fields(Step step) {
        List<Fields> stages = new ArrayList<>();
        for (Map<String, Expression> stage : step.stages()) {
            Map<String, String> texts = new TreeMap<>();
            stage.forEach((column, value) -> texts.put(column, SqlText.format(value)));
            stages.add(new Fields().withMap("set", texts));
        }
        Fields f = new Fields().with("where", SqlText.format(step.where()))
                .with("delete", step.isDelete())
                .withObjects("stages", stages);
        step.partition().ifPresent(id -> f.with("partition", id));
        return f;
    }

    static MutationProgram decode(String text) {
        Fields f = FORMAT.decode(text, "(a mutation)");
        return new MutationProgram(
                f.objects("columns")
                        .stream()
                        .map(each -> new UsedColumn(each.intValue("id"), FixedTables.field(each)))
                        .toList(),
                f.objects("steps").stream().map(MutationProgram::step).toList(),
                FixedTables.decode(f.objects("constants")), ZoneId.of(f.string("zone")),
                SettingValues.ofChecked(f.map("settings")),
                f.optionalString("filter")
                        .map(condition -> new Filter(SqlParser.parseExpression(condition),
                                ZoneId.of(f.string("filterZone")))));
    }

    private static Step step(Fields f) {
        List<Map<String, Expression>> stages = new ArrayList<>();
        for (Fields stage : f.objects("stages")) {
            Map<String, Expression> values = new TreeMap<>();
            stage.map("set").forEach((column, text) -> values.put(column, SqlParser.parseExpression(text)));
            stages.add(values);
        }
        return new Step(f.optionalString("partition"), SqlParser.parseExpression(f.string("where")),
                f.booleanValue("delete"), stages);
    }
}
