package io.millrace.sql.execution;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.management.ThreadMXBean;
import io.millrace.values.column.Column;
import io.millrace.values.column.ColumnBuilder;
import io.millrace.values.input.TypedInput;
import io.millrace.values.registry.DataTypes;
import io.millrace.values.type.DataType;
import io.millrace.values.type.number.NumberType;
import java.lang.management.ManagementFactory;
import java.nio.charset.StandardCharsets;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class TypedInputTest {
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            Int64   | 255                  | UInt8                | 255
            Int64   | 256                  | UInt8                | !! 69
            Int64   | -128                 | Int8                 | -128
            Int64   | -129                 | LowCardinality(Int8) | !! 69
            Int64   | -1                   | UInt64               | !! 69
            Int64   | -1                   | UInt256              | !! 69
            UInt64  | 9223372036854775808  | Int64                | !! 69
            UInt64  | 18446744073709551615 | UInt64               | 18446744073709551615
            Float64 | -128.9               | Int8                 | -128
            Float64 | 128                  | Int8                 | !! 69
            Float64 | 1e39                 | Int128               | !! 69
            Date32  | 2024-01-02           | UInt8                | !! 69
            String  | 300                  | Nullable(UInt8)      | !! 69
            """)
    void integersDoNotWrapByDefault(String source, String value, String target, String expected) {
        DataType from = DataTypes.parse(source);
        Column column = Feed.parse(from, value);
        assertThat(Feed.answer(DataTypes.parse(target), Feed.STRICT, input -> Feed.put(from, column, 0, input)))
                .isEqualTo(expected);
    }

    @Test
    void aFailureNamesValueAndPlaceAndCanBeTakenBack() {
        DataType from = DataTypes.parse("Array(Tuple(a String, b Array(Int64)))");
        DataType to = DataTypes.parse("Array(Tuple(a LowCardinality(String), b Array(Nullable(UInt8))))");
        ColumnBuilder out = to.newBuilder(1);
        TypedInput input = new TypedInput("v", to, Feed.STRICT, out);
        Column bad = Feed.parse(from, "[('x',[1]),('y',[2,300])]");
        assertThatThrownBy(() -> Feed.put(from, bad, 0, input)).hasMessageContainingAll("Value 300",
                "column v[].b[] of type Nullable(UInt8)");
        out.truncate(0);
        Feed.put(from, Feed.parse(from, "[('z',[3])]"), 0, input);
        assertThat(Feed.answer(to, out::build)).isEqualTo("[('z',[3])]");
    }

    @Test
    void whatABadSchemaClaimsIsAnError() {
        DataType tuple = DataTypes.parse("Tuple(a Int8)");
        byte[] huge = new byte[33];
        huge[0] = 1;
        assertThat(Feed.answer(NumberType.INT64, Feed.STRICT, input -> input.putDecimal(huge, 0, 33, 0)))
                .isEqualTo("!! 69");
        assertThat(Feed.answer(NumberType.INT64, Feed.STRICT, input -> input.putDecimal(1, -1))).isEqualTo("!! 69");
        assertThat(Feed.answer(NumberType.INT64, Feed.STRICT, input -> input.putInstant(1, 10))).isEqualTo("!! 69");
        assertThat(Feed.answer(tuple, Feed.STRICT, input -> input.field(1).putLong(1))).isEqualTo("!! 53");
        assertThat(Feed.answer(tuple, Feed.STRICT, input -> {
            input.beginRecord();
            input.field(0).putLong(1);
            input.field(0).putLong(2);
            input.endRecord();
        })).isEqualTo("!! 117");
    }

    @Test
    void theUsualPairsAllocateNothing() {
        byte[] word = "0123456789abcdef".getBytes(StandardCharsets.UTF_8);
        assertNoGarbage(input -> input.putLong(1000), "Int32", "Nullable(UInt64)", "Int128", "Float64", "Decimal(9, 2)",
                "DateTime", "IPv4", "Enum16('a' = 1000)");
        assertNoGarbage(input -> input.putBoolean(true), "Bool", "UInt8");
        assertNoGarbage(input -> input.putDouble(1.5), "Float32", "Float64");
        assertNoGarbage(input -> input.putBytes(word, 0, 2), "String", "LowCardinality(Nullable(String))",
                "FixedString(4)", "Enum8('01' = 1)");
        assertNoGarbage(input -> input.putFixedBytes(word, 0, 16), "UUID", "IPv6", "Int128");
        assertNoGarbage(input -> input.putDecimal(word, 0, 4, 2), "Decimal(18, 4)", "Decimal(38, 3)");
        assertNoGarbage(input -> input.putDecimal(word, 0, 12, 20), "Decimal(38, 20)");
        assertNoGarbage(input -> input.putDay(20_000), "Date", "Date32");
        assertNoGarbage(input -> input.putInstant(1_700_000_000_000L, 3), "Date", "DateTime", "DateTime64(6)");
        assertNoGarbage(input -> {
            input.beginMap();
            input.key().putBytes(word, 0, 2);
            input.value().beginList().putNull();
            input.value().endList();
            input.endEntry();
            input.endList();
        }, "Map(String, Array(Int8))");
    }

    private static void assertNoGarbage(Consumer<TypedInput> put, String... types) {
        ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
        int rows = 2000;
        for (String name : types) {
            DataType type = DataTypes.parse(name);
            ColumnBuilder out = type.newBuilder(rows);
            TypedInput input = new TypedInput("v", type, Feed.STRICT, out);
            long allocated = 0;
            for (int round = 0; round < 2; round++) { // the first one grows the builder
                out.truncate(0);
                long before = threads.getCurrentThreadAllocatedBytes();
                for (int i = 0; i < rows; i++) {
                    put.accept(input);
                }
                allocated = threads.getCurrentThreadAllocatedBytes() - before;
            }
            assertThat(allocated).as(name).isLessThan(8L * rows); // an object has at least 16 bytes
        }
    }
}
