package io.millrace.values.type.time;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.values.registry.DataTypes;
import java.time.ZoneId;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class TimeRangeTest {
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            Date32                      | Date                         | 0                    | 65535
            Date32                      | DateTime('Asia/Tokyo')       | 0                    | 49710
            Date32                      | DateTime('America/New_York') | 0                    | 49710
            Date32                      | DateTime64(9)                | -106751              | 106751
            DateTime64(3, 'Asia/Tokyo') | Date                         | -32400000            | 5662277999999
            DateTime64(9)               | Date32                       | -2208988800000000000 | 9223372036854775807
            DateTime64(6)               | DateTime                     | 0                    | 4294967295999999
            DateTime64(3)               | DateTime64(9)                | -9223372036854       | 9223372036854
            DateTime64(6)               | DateTime64(3)                | -62167219200000000   | 253402300799999999
            Int64                       | Date                         | 0                    | 4294967295
            Int64                       | Date32                       | -25567               | 10413791999
            Float64                     | DateTime64(3)                | -62167219200         | 253402300799""")
    void theBoundsAreInTheUnitOfTheSource(String from, String to, long least, long most) {
        assertThat(TimeRange.ofCast(DataTypes.parse(from), (TimeType) DataTypes.parse(to), ZoneId.of("UTC")))
                .isEqualTo(new TimeRange(least, most));
    }
}
