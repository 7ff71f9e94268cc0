package io.millrace.database.table.mutation;

import static io.millrace.sql.parser.SqlParser.parseExpression;
import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.sql.settings.SettingValues;
import io.millrace.values.type.Field;
import io.millrace.values.type.number.NumberType;
import java.time.ZoneOffset;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

final class CompiledMutationTest {
    @Test
    void assignsTheTargetsOfAllStepsAndStagesButNoColumnThatItOnlyReads() {
        List<MutationProgram.UsedColumn> columns = List.of(column(1, "tested"), column(2, "added"),
                column(3, "updated"),
                column(4, "derived"));
        List<MutationProgram.Step> steps = List.of(
                new MutationProgram.Step(Optional.empty(), parseExpression("tested = 0"), true, List.of()),
                new MutationProgram.Step(Optional.empty(), parseExpression("tested = 1"), false,
                        List.of(Map.of("updated", parseExpression("updated + added")),
                                Map.of("derived", parseExpression("updated * 2")))));

        CompiledMutation mutation = new CompiledMutation(new MutationProgram(columns, steps, new FixedTables(),
                ZoneOffset.UTC, SettingValues.DEFAULTS, Optional.empty()), 1, Optional.empty());

        assertThat(columns).filteredOn(column -> mutation.assigns(column.id()))
                .extracting(column -> column.field().name())
                .containsExactly("updated", "derived");
    }

    @Test
    void aCallIsChangedOnlyUnderASettingThatThePreviousReleaseIgnores() {
        SettingValues quoting = SettingValues.DEFAULTS.with("output_format_json_quote_denormals", "1");
        assertThat(deleting("toJSONString(n / 0) = ''", quoting).changedCall()).hasValue("toJSONString");
        assertThat(deleting("toJSONString(n / 0) = ''", SettingValues.DEFAULTS).changedCall()).isEmpty();
        assertThat(deleting("toString(n) = ''", quoting).changedCall()).isEmpty();
    }

    private static CompiledMutation deleting(String where, SettingValues settings) {
        MutationProgram.Step step = new MutationProgram.Step(Optional.empty(), parseExpression(where), true, List.of());
        return new CompiledMutation(new MutationProgram(List.of(column(1, "n")), List.of(step), new FixedTables(),
                ZoneOffset.UTC, settings, Optional.empty()), 1, Optional.empty());
    }

    private static MutationProgram.UsedColumn column(int id, String name) {
        return new MutationProgram.UsedColumn(id, new Field(name, NumberType.UINT64));
    }
}
