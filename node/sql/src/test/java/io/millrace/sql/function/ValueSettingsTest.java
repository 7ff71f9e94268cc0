package io.millrace.sql.function;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.sql.parser.SqlParser;
import io.millrace.sql.syntax.Query;
import io.millrace.sql.syntax.Statement;
import java.util.List;
import org.junit.jupiter.api.Test;

class ValueSettingsTest {
    private static List<String> ignored(String sql) {
        Query query = ((Statement.SelectStatement) SqlParser.parse(sql).statement()).query();
        return ValueSettings.ignoredBeforeLevel9((Query.Select) query).toList();
    }

    @Test
    void namesWhatAnOlderNodeIgnoresInAClause() {
        assertThat(ignored("SELECT 1 SETTINGS final = 1, input_format_try_infer_dates = 0, cast_keep_nullable = 1,"
                + " function_json_value_return_type_allow_complex = 1, set_overflow_mode = 'break'"))
                .containsExactly("input_format_try_infer_dates", "cast_keep_nullable");
        assertThat(ignored("SELECT getSetting('final') SETTINGS final = 1")).containsExactly("final");
        assertThat(ignored("SELECT 1 IN (SELECT 1) SETTINGS final = 1, set_overflow_mode = 'break'"))
                .containsExactly("set_overflow_mode");
    }
}
