package io.millrace.lake.iceberg;

import static io.millrace.lake.iceberg.TestLake.BUCKET;
import static io.millrace.lake.iceberg.TestLake.description;
import static io.millrace.lake.iceberg.TestLake.rows;
import static io.millrace.lake.iceberg.TestLake.schema;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.lake.api.LakePartitionField;
import io.millrace.lake.api.LakePartitionField.Transform;
import io.millrace.values.error.UserException;
import io.millrace.values.type.Block;
import io.millrace.values.type.Schema;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class FitRowsTest {
    private static void check(Block block, LakePartitionField... partitioning) {
        new FitRows(description(BUCKET, block.schema(), partitioning)).check(block);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', value = {"Int128|38 digits", "Array(UInt256)|38 digits",
        "Decimal(39, 2)|Decimal(38, 2)",
        "DateTime64(9)|DateTime64(6)", "Time64(7)|Time64(6)", "Dynamic|toString", "Variant(String, Int8)|toString",
        "Tuple()|another type", "Map(Array(Int8), Int8)|single values"})
    void refusesATypeWithTheRemedy(String type, String remedy) {
        assertThatThrownBy(() -> IcebergTables.check(description(BUCKET, schema("c " + type))))
                .isInstanceOf(UserException.class)
                .hasMessageContainingAll("Column c", remedy);
    }

    @Test
    void refusesNamesAndPartitionsThatIcebergCannotHave() {
        assertThatThrownBy(() -> IcebergTables.check(description(BUCKET, schema("a Int8", "A Int8"))))
                .hasMessageContaining("same name");
        for (LakePartitionField field : List.of(new LakePartitionField("d", Transform.HOUR, 0),
                new LakePartitionField("d", Transform.BUCKET, 0), new LakePartitionField("none", Transform.IDENTITY, 0),
                new LakePartitionField("l", Transform.IDENTITY, 0),
                new LakePartitionField("f", Transform.IDENTITY, 0))) {
            assertThatThrownBy(() -> IcebergTables
                    .check(description(BUCKET, schema("d Date", "l Array(Int8)", "f FixedString(2)"), field)))
                    .isInstanceOf(UserException.class)
                    .hasMessageContaining("cannot partition");
        }
    }

    @ParameterizedTest
    @CsvSource(delimiter = ';', quoteCharacter = '"', value = {"String;long ascii é;long ascii \uDCFF;toValidUTF8",
        "Array(LowCardinality(Nullable(String)));[NULL,'é'];['a','\uDCC3'];toValidUTF8",
        "Array(String);['é'];['\uDCC3','\uDCA9'];toValidUTF8",
        "Tuple(Int8, Map(String, Int8));(1,{'a':1,'ab':2});(1,{'a':1,'b':2,'a':3});key twice",
        "Time;23:59:59;24:00:00;time of day", "Time64(3);00:00:00;-00:00:00.001;time of day"})
    void refusesAValueWithTheRemedy(String type, String fit, String unfit, String remedy) {
        check(rows(schema("c " + type), Stream.of(fit)));
        assertThatThrownBy(() -> check(rows(schema("c " + type), Stream.of(fit, unfit))))
                .isInstanceOf(UserException.class)
                .hasMessageContainingAll("column c", remedy);
    }

    /** Arithmetic makes values that no text would. */
    @ParameterizedTest
    @CsvSource(delimiter = '|', value = {"Decimal(4, 0)|Int32|9999|10000", "Decimal(4, 0)|Int32|-9999|-10000",
        "Decimal(20, 0)|Int128|99999999999999999999|100000000000000000000",
        "Decimal(20, 0)|Int128|-99999999999999999999|-100000000000000000000",
        "Decimal(38, 0)|Int128|-18446744073709551616|-170141183460469231731687303715884105728",
        "DateTime64(0)|Int64|253402300799|253402300800"})
    void refusesANumberBeyondItsType(String type, String stored, String fit, String unfit) {
        Block both = new Block(schema("c " + type), rows(schema("c " + stored), Stream.of(fit, unfit)).columns(), 2);
        check(both.slice(0, 1));
        assertThatThrownBy(() -> check(both)).isInstanceOf(UserException.class).hasMessageContaining(unfit);
    }

    @Test
    void refusesRowsWithoutAPartitionOrWithTooMany() {
        Schema columns = schema("c Int32");
        assertThatThrownBy(() -> check(rows(columns, Stream.of("-2147483648")),
                new LakePartitionField("c", Transform.TRUNCATE, 10)))
                .hasMessageContaining("has no partition");
        Block many = rows(columns, IntStream.rangeClosed(0, 10_000).mapToObj(Integer::toString));
        check(many, new LakePartitionField("c", Transform.BUCKET, 16));
        assertThatThrownBy(() -> check(many, new LakePartitionField("c", Transform.IDENTITY, 0)))
                .hasMessageContaining("10001 partitions");
    }
}
