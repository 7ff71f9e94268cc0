package io.millrace.sql.table;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.sql.parser.SqlParser;
import io.millrace.sql.settings.CustomSettings;
import io.millrace.sql.settings.Profile;
import io.millrace.sql.settings.QuerySettings;
import io.millrace.sql.settings.SettingValues;
import io.millrace.sql.syntax.AccessStatement;
import io.millrace.sql.syntax.Literal;
import io.millrace.sql.syntax.SettingsChange.Element;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

final class ProfileConstraintsTest {
    private static Profile profile(String... clauses) {
        List<Element> elements = Stream.of(clauses)
                .map(clause -> SqlParser.parse("CREATE PROFILE p SETTINGS " + clause).statement())
                .flatMap(statement -> ((AccessStatement.DefineProfile) statement).settings().added().stream())
                .toList();
        elements.forEach(element -> Profile.check(element, CustomSettings.DEFAULT));
        return Profile.of(elements, Profile.NONE.names());
    }

    @Test
    void noSpellingOfNoLimitPassesAMax() {
        Profile profile = profile("max_execution_time MAX 10");

        for (String none : List.of("0", "-1", "NaN", "Infinity", "1e-9", "10.5", "0x1p9")) {
            SettingValues change = SettingValues.of(Map.of("max_execution_time", none));
            assertThatThrownBy(() -> profile.requireAllowed(change)).hasMessageContaining("greater than 10");
            assertThat(profile.held(change).text(QuerySettings.MAX_EXECUTION_TIME)).isEqualTo("10");
        }
    }

    @Test
    void aMaxLowersOnlyEarlierValuesAboveIt() {
        assertThat(Stream
                .of(profile("limit MAX 9"), profile("limit = 5", "limit MAX 9"), profile("limit = 50", "limit MAX 9"),
                        profile("limit MAX 9", "limit = 50"), profile("limit MAX 9", "limit MAX 20"))
                .map(each -> each.values().get(QuerySettings.LIMIT))).containsExactly(9L, 5L, 9L, 50L, 20L);
    }

    @Test
    void refusesBoundsThatCannotHold() {
        assertThatThrownBy(() -> profile("limit MIN 5 MAX 4")).hasMessageContaining("greater than its MAX");
        assertThatThrownBy(() -> profile("log_comment MAX 'z'")).hasMessageContaining("need numbers");
    }

    @Test
    void aReadOnlyUserLoosensOnlyWhatIsChangeable() {
        ProfileLimits limits = ProfileLimits.of(profile("readonly = 1 CHANGEABLE_IN_READONLY, limit = 5,"
                + " max_rows_to_read = 5 MAX 100 CHANGEABLE_IN_READONLY"));

        assertThat(
                limits.held(SettingValues.of(Map.of("readonly", "0", "limit", "9", "max_rows_to_read", "9"))).texts())
                .isEqualTo(Map.of("readonly", "1", "limit", "5", "max_rows_to_read", "9"));
    }

    @Test
    void aConstantCustomSettingWinsOverTheStatement() {
        SettingValues sent = CustomSettings.DEFAULT.checked(Map.of("SQL_a", "x", "SQL_b", "UInt64_7", "SQL_c", "y"));
        Profile profile = profile("SQL_a = 'it''s \\\\n' CONST, SQL_b = 1, SQL_c CONST");

        assertThat(profile.custom("SQL_a", sent)).contains(new Literal.StringLiteral("it's \\n"));
        assertThat(profile.custom("SQL_b", sent)).contains(Literal.IntegerLiteral.of(7));
        assertThat(profile.custom("SQL_c", sent)).isEmpty();
    }
}
