package io.millrace.server.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.api.configfile.ConfigException;
import io.millrace.api.configfile.ConfigNode;
import io.millrace.backup.schedule.BackupSchedule;
import io.millrace.sql.parser.BackupPieces;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class ScheduleSectionTest {
    /** @param keys as {@code name=value;name=value} */
    private static Optional<BackupSchedule> parse(String keys) {
        List<ConfigNode> children = Stream.of(keys.split(";"))
                .filter(key -> !key.isEmpty())
                .map(key -> key.split("=", 2))
                .map(key -> new ConfigNode(key[0], key[1], List.of()))
                .toList();
        return ScheduleSection.parse(new ConfigNode("clickhouse", "",
                List.of(new ConfigNode("backups", "", List.of(new ConfigNode("schedule", "", children))))));
    }

    @Test
    void aPlaceIsEnough() {
        assertThat(parse("")).isEmpty();
        assertThat(parse("to=File('auto')"))
                .contains(new BackupSchedule(BackupPieces.elements("ALL"), BackupPieces.place("File('auto')"),
                        Optional.empty(), Duration.ofDays(1), Duration.ZERO, Duration.ofDays(7), 7, Duration.ZERO));
    }

    @Test
    void readsEveryKey() {
        assertThat(parse("to=S3(keys);what=DATABASE d, TABLE t;password=p;every=6h;at=03:30;full_every=0;keep_for=2w"))
                .contains(
                        new BackupSchedule(BackupPieces.elements("DATABASE d, TABLE t"), BackupPieces.place("S3(keys)"),
                                Optional.of("p"),
                                Duration.ofHours(6), Duration.ofMinutes(210), Duration.ZERO, 1, Duration.ofDays(14)));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '"', value = {"every=1d|to is missing", "to=auto|to must be",
        "to=File('a') ASYNC|to must be",
        "to=S3('u', 'k' 's3cret')|to must be", "to=File('a');what=events|what must be",
        "to=File('a');every=0|every is 0",
        "to=File('a');every=daily|every is 'daily'", "to=File('a');keep=0|keep is 0", "to=File('a');at=3pm|at is '3pm'",
        "to=File('a');every=1m;keep_for=1d|keep_for would keep", "to=File('a');kep=1|kep; did you mean keep"})
    void namesTheWrongKey(String keys, String message) {
        assertThatThrownBy(() -> parse(keys)).isInstanceOf(ConfigException.class)
                .hasMessageContaining("backups.schedule." + message)
                .hasMessageNotContaining("cret");
    }
}
