package io.millrace.lake.iceberg;

import static io.millrace.lake.iceberg.TestLake.append;
import static io.millrace.lake.iceberg.TestLake.description;
import static io.millrace.lake.iceberg.TestLake.rows;
import static io.millrace.lake.iceberg.TestLake.schema;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.abort;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.millrace.lake.api.CatalogLogin;
import io.millrace.lake.api.LakeAccess;
import io.millrace.lake.api.LakeDescription;
import io.millrace.lake.api.LakePartitionField;
import io.millrace.lake.api.LakePlace;
import io.millrace.lake.api.LakeTable;
import io.millrace.values.type.Block;
import io.millrace.values.type.Schema;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Another implementation reads what we write. {@code read_lake.py} has the values that it must find. */
final class PyicebergIT {
    /** A column, and its values in three kinds of rows. */
    private static final List<String[]> COLUMNS = """
            b Bool|false|true|true
            i8 Int8|-128|127|1
            u16 UInt16|0|65535|1
            i32 Int32|-2147483648|2147483647|1
            u32 UInt32|0|4294967295|1
            i64 Int64|-9223372036854775808|9223372036854775807|1
            u64 UInt64|0|18446744073709551615|1
            f32 Float32|-inf|inf|1.5
            f64 Float64|-0.25|1e300|nan
            d9 Decimal(9, 2)|-9999999.99|9999999.99|1.5
            d18 Decimal(18, 4)|-99999999999999.9999|99999999999999.9999|1.5
            d25 Decimal(25, 5)|-99999999999999999999.99999|99999999999999999999.99999|-1.5
            d38 Decimal(38, 0)|-%1$s|%1$s|1
            day Date|1970-01-01|2149-06-06|2024-02-29
            day32 Date32|1900-01-01|2299-12-31|2024-02-29
            at DateTime|1970-01-01 00:00:00|2106-02-07 06:28:15|2024-02-29 12:00:00
            at3 DateTime64(3, 'Etc/GMT-9')|1900-01-01 09:00:00.001|2299-12-31 23:59:59.999|2024-02-29 12:00:00
            clock Time64(6)|00:00:00|23:59:59.999999|12:30:00
            s String||%2$s|a
            fixed FixedString(3)||zzz|a
            e Enum8('no' = -1, 'yes' = 1)|no|yes|yes
            u UUID|00000000-0000-0000-0000-000000000000|ffffffff-ffff-ffff-ffff-ffffffffffff|61f0c404-5cb3-11e7-907b-a6006ad3dba0
            ip4 IPv4|0.0.0.0|255.255.255.255|10.1.2.3
            ip6 IPv6|::|ffff::1|2001:db8::2
            lc LowCardinality(Nullable(String))|NULL|y|x
            n Nullable(Int16)|NULL|7|NULL
            list Array(Array(Nullable(Int32)))|[]|[[1,NULL],[],[3]]|[[]]
            pairs Map(String, Array(LowCardinality(String)))|{}|{'a':['x','y'],'b':[]}|{'c':['x']}
            tuple Tuple(x Int32, y Nullable(String))|(0,NULL)|(2,'z')|(1,'')
            json JSON|{}|{"a":{"b":1},"c":"x/y"}|{"d":[1,2]}
            """.formatted("9".repeat(38), "é".repeat(40)).lines().map(line -> line.split("\\|", -1)).toList();

    private static Path python() {
        String given = System.getProperty("millrace.tests.python");
        Path python = Path.of(given == null ? "../../target/pyiceberg/bin/python" : given);
        return Files.isExecutable(python)
                ? python
                : abort("pyiceberg is missing: run cluster-tests/run install-pyiceberg, or set -Dmillrace.tests.python");
    }

    private static Schema columns(String... more) {
        return schema(Stream.of(Stream.of("id Int64"), COLUMNS.stream().map(column -> column[0]), Stream.of(more))
                .flatMap(Function.identity())
                .toArray(String[]::new));
    }

    private static Block block(Schema columns, int fromId) {
        return rows(columns, IntStream.range(fromId, fromId + 500)
                .mapToObj(id -> id + "|"
                        + COLUMNS.stream().map(column -> column[1 + id % 3]).collect(Collectors.joining("|")) + "|["
                        + id + "]"));
    }

    static void fill(LakePlace place, LakeAccess access) {
        LakeDescription description = description(place, columns(),
                new LakePartitionField("at", LakePartitionField.Transform.DAY, 0));
        try (LakeTable table = IcebergTables.create(description, access)) {
            new FitRows(description).check(block(columns(), 0));
            append(table, columns(), List.of(block(columns(), 0), block(columns(), 500)));
            Schema wider = columns("added Array(Int64)");
            table.addColumns(wider);
            append(table, wider, List.of(block(columns(), 1000), block(columns(), 1500)));
            append(table, wider, List.of(block(wider, 2000), block(wider, 2500)));
            table.keepUp("w");
        }
    }

    @Test
    void readsEachRowOnceAndSkipsFilesWithAndWithoutACatalog(@TempDir Path directory) throws Exception {
        Path python = python();
        TestLake lake = new TestLake(directory);
        try (SmallCatalog catalog = new SmallCatalog("file:" + directory.resolve("house"))) {
            fill(new LakePlace.OnDisk(directory.resolve("plain")), lake);
            fill(catalog.place(new CatalogLogin.Bearer(catalog.token), "db"), lake);
            ObjectMapper json = new ObjectMapper();
            Path output = directory.resolve("output");
            ProcessBuilder command = new ProcessBuilder(python.toString(), "src/test/python/read_lake.py",
                    json.writeValueAsString(Map.of("directory", directory.resolve("plain").toString())),
                    json.writeValueAsString(
                            Map.of("table", "db.t", "uri", catalog.url().toString(), "token", catalog.token)));
            command.environment().putAll(Map.of("AWS_EC2_METADATA_DISABLED", "true", "NO_PROXY", "127.0.0.1"));
            Process reader = command.redirectErrorStream(true).redirectOutput(output.toFile()).start();
            try {
                assertThat(reader.waitFor(Duration.ofMinutes(3))).isTrue();
            } finally {
                reader.destroyForcibly();
            }
            assertThat(Files.readString(output)).endsWith("right\nright\n");
        }
    }
}
