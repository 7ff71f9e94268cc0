package io.millrace.formats;

import static io.millrace.formats.AvroData.decode;
import static io.millrace.formats.AvroData.encode;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.values.error.UserException;
import io.millrace.values.type.Block;
import io.millrace.values.type.Schema;
import java.nio.charset.StandardCharsets;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Time and Time64 in the formats. ClickHouse has them in few of the binary ones, so most cases go there and back. */
final class TimeOfDayFormatsTest {
    private static final Schema SCHEMA = Golden
            .schema("a Time, b Time64(1), c Nullable(Time64(6)), d Array(Time64(9))");
    private static final String ROWS = """
            08:15:00\t23:59:59.9\t\\N\t['00:00:00.000000001','999:59:59.999999999']
            -999:59:59\t-00:00:00.5\t100:00:00.000001\t[]
            """;

    private static Block rows(Schema schema, String tsv) {
        return decode("TSV", schema, Golden.DEFAULTS, tsv.getBytes(StandardCharsets.UTF_8));
    }

    private static String through(String format, Block rows, Schema read) {
        return Golden.tsv(decode(format, read, Golden.DEFAULTS, encode(format, rows, Golden.DEFAULTS)));
    }

    @ParameterizedTest
    @ValueSource(strings = {"CSV", "TSKV", "Values", "JSONEachRow", "JSONCompactStringsEachRow", "RowBinary", "Native",
        "Avro", "Protobuf", "CapnProto", "MsgPack", "BSONEachRow", "Parquet", "Arrow", "ORC"})
    void valuesComeBackAsTheyWere(String format) {
        assertThat(through(format, rows(SCHEMA, ROWS), SCHEMA)).isEqualTo(ROWS);
    }

    @ParameterizedTest
    @ValueSource(strings = {"Avro", "Parquet", "Arrow"})
    void aTimeInAFileKeepsItsUnit(String format) {
        assertThat(through(format, rows(Golden.schema("a Time64(3), b Time"), "25:00:01.250\t07:00:00\n"),
                Golden.schema("a Time, b Time64(9)"))).isEqualTo("25:00:01\t07:00:00.000000000\n");
    }

    @ParameterizedTest
    @ValueSource(strings = {"JSONEachRow", "Avro", "MsgPack", "Parquet", "ORC"})
    void millisecondsAreNotTakenForSeconds(String format) {
        Block millis = rows(Golden.schema("a Int32"), "45296000\n");
        assertThatThrownBy(() -> through(format, millis, Golden.schema("a Time"))).isInstanceOf(UserException.class)
                .hasMessageContaining("45296000 is out of range of type Time");
    }

    @Test
    void aTimeThatArrowCannotHoldIsAnError() {
        assertThatThrownBy(() -> encode("Arrow", rows(Golden.schema("a Time64(3)"), "900:00:00\n"), Golden.DEFAULTS))
                .hasMessageContaining("cast column a to Time64(6)");
    }
}
