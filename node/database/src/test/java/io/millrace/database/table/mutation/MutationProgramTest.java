package io.millrace.database.table.mutation;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.sql.parser.SqlParser;
import io.millrace.sql.settings.QuerySettings;
import io.millrace.sql.settings.SettingValues;
import io.millrace.sql.syntax.Expression;
import io.millrace.values.column.LongColumn;
import io.millrace.values.type.Field;
import io.millrace.values.type.number.NumberType;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.time.ZoneId;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

final class MutationProgramTest {
    @Test
    void theFormatStaysTheSame() throws IOException {
        FixedTables constants = new FixedTables();
        Expression seven = constants.addValue(NumberType.UINT64, new LongColumn(new long[] {7}, 0, 1));
        MutationProgram program = new MutationProgram(
                List.of(new MutationProgram.UsedColumn(4, new Field("x", NumberType.UINT64))),
                List.of(new MutationProgram.Step(Optional.of("p"), SqlParser.parseExpression("x > 1"), false,
                        List.of(Map.of("x", seven)))),
                constants, ZoneId.of("UTC"), SettingValues.DEFAULTS.with(QuerySettings.MUTATIONS_SYNC, "1"),
                Optional.empty());
        try (InputStream in = MutationProgramTest.class.getResourceAsStream("mutation-program-1.txt")) {
            String golden = new String(in.readAllBytes(), StandardCharsets.UTF_8).strip();
            assertThat(program.encode()).isEqualTo(golden);
            assertThat(MutationProgram.decode(golden).encode()).isEqualTo(golden);
        }
    }

    @Test
    void aRowFilterKeepsItsForm() throws IOException {
        MutationProgram program = new MutationProgram(List.of(), List.of(), new FixedTables(), ZoneId.of("UTC"),
                SettingValues.DEFAULTS,
                Optional.of(new MutationProgram.Filter(SqlParser.parseExpression("x = 1"), ZoneId.of("Asia/Tokyo"))));
        try (InputStream in = MutationProgramTest.class.getResourceAsStream("mutation-program-1-filter.txt")) {
            String golden = new String(in.readAllBytes(), StandardCharsets.UTF_8).strip();
            assertThat(program.encode()).isEqualTo(golden);
            assertThat(MutationProgram.decode(golden).filter()).isEqualTo(program.filter());
        }
    }
}
