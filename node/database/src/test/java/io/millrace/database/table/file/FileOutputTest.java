package io.millrace.database.table.file;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.database.file.FileDirectory;
import io.millrace.database.file.FileSet;
import io.millrace.database.file.NodeFiles;
import io.millrace.formats.compression.FileCompression;
import io.millrace.formats.input.InputFormats;
import io.millrace.formats.output.OutputFormats;
import io.millrace.sql.access.Principal;
import io.millrace.sql.settings.QuerySettings;
import io.millrace.sql.settings.SettingValues;
import io.millrace.sql.table.BlockStream;
import io.millrace.sql.table.QueryContext;
import io.millrace.sql.table.ScanRequest;
import io.millrace.sql.table.TableDefinition;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import io.millrace.values.text.FormatSettings;
import io.millrace.values.type.Block;
import io.millrace.values.type.ColumnShapes;
import io.millrace.values.type.Field;
import io.millrace.values.type.LongInput;
import io.millrace.values.type.Schema;
import io.millrace.values.type.number.NumberType;
import io.millrace.values.type.string.StringType;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** What an insert writes, a scan reads. */
class FileOutputTest {
    private static final Schema SCHEMA = new Schema(
            List.of(new Field("n", NumberType.INT64), new Field("s", StringType.STRING)));
    private static final FormatSettings FORMATS = FormatSettings.defaults(ZoneOffset.UTC);
    private static final SettingValues BESIDE = SettingValues.DEFAULTS
            .with(QuerySettings.ENGINE_FILE_ALLOW_CREATE_MULTIPLE_FILES, "1");

    @TempDir
    private Path dir;
    private FileDirectory directory;
    private final QueryContext context = QueryContext.builder(Principal.NODE).build();

    @BeforeEach
    void start() {
        directory = new NodeFiles(dir, dir.resolve("tables"), _ -> Optional.empty()).user();
    }

    private void insert(String path, String format, long... numbers) {
        Block rows = new Block(SCHEMA, List.of(ColumnShapes.ofLongs(NumberType.INT64, numbers, numbers.length),
                ColumnShapes.constantString("x", numbers.length).copyFull()), numbers.length);
        try (FileOutput output = new FileOutput(directory, path, new FileEncoding(format, Optional.empty(), FORMATS),
                SCHEMA, BESIDE)) {
            output.write(rows);
            output.commit();
        }
    }

    private BlockStream scan(String path, String format) {
        return new FileSource(TableDefinition.plain("d", "t", "File", SCHEMA.fields()),
                new FileEncoding(format, Optional.empty(), FORMATS), _ -> FileSet.of(directory.listNumbered(path)),
                Optional.empty())
                .scan(ScanRequest.of(List.of("n")), context);
    }

    private List<Long> select(String path, String format) {
        List<Long> numbers = new ArrayList<>();
        try (BlockStream rows = scan(path, format)) {
            for (Block block = rows.next(); block != null; block = rows.next()) {
                LongInput values = LongInput.of(block.column(0), NumberType.INT64);
                IntStream.range(0, block.rowCount()).forEach(row -> numbers.add(values.at(row)));
            }
        }
        return numbers;
    }

    @Test
    void eachFormatIsReadableAfterSeveralInserts() {
        List<String> formats = InputFormats.names()
                .stream()
                .filter(name -> OutputFormats.isKnown(name) && !InputFormats.hasOneColumn(name)
                        && !name.matches("Protobuf.*|CapnProto|Template|AvroConfluent")) // they need a schema
                .toList();
        assertThat(formats).hasSizeGreaterThan(40).allSatisfy(format -> {
            insert(format, format, 1, 2);
            insert(format, format, 3);
            assertThat(select(format, format)).as(format).containsExactly(1L, 2L, 3L);
        });
    }

    @ParameterizedTest
    @EnumSource(FileCompression.class)
    void eachCompressionIsReadableAfterSeveralInserts(FileCompression compression) {
        for (String format : List.of("CSVWithNames", "Parquet")) {
            String path = format + "." + compression.text();
            insert(path, format, 1, 2);
            insert(path, format);
            insert(path, format, 3);
            assertThat(select(path, format)).containsExactly(1L, 2L, 3L);
        }
    }

    @ParameterizedTest
    @EnumSource(names = {"GZIP", "ZSTD", "LZ4", "XZ", "BZIP2"})
    void theFirstBytesTellTheCompressionAndACutFileIsAnError(FileCompression compression) throws IOException {
        insert("a." + compression.text(), "CSV", 1);
        Path file = Files.move(dir.resolve("a." + compression.text()), dir.resolve("a"));
        int firstBytes = (int) Files.size(file);
        insert("a", "CSV", 2);
        assertThat(select("a", "CSV")).containsExactly(1L, 2L);
        byte[] whole = Files.readAllBytes(file);
        for (int length : new int[] {firstBytes - 1, firstBytes + 1, firstBytes + 7, whole.length - 1}) {
            Files.write(file, Arrays.copyOf(whole, length));
            assertThatThrownBy(() -> select("a", "CSV"), "cut at %d", length).hasMessageContaining("Cannot decompress")
                    .hasMessageContaining("(in file " + file + ")");
        }
    }

    @Test
    void anAppendEndsTheLastLineAndKeepsToTheHeader() throws IOException {
        Files.writeString(dir.resolve("a"), "n,s\n1,y");
        insert("a", "CSVWithNames", 2);
        assertThat(dir.resolve("a")).hasContent("n,s\n1,y\n2,\"x\"\n");
        for (String header : List.of("s,n\n", "n\n")) {
            Files.writeString(dir.resolve("a"), header);
            assertThatThrownBy(() -> insert("a", "CSVWithNames", 2)).hasMessageContaining("number or order of columns");
        }
    }

    @Test
    void aScanReadsBlockByBlockAndCanBeCancelled() throws IOException {
        Files.writeString(dir.resolve("a"), "1,x\n".repeat(200_000) + "broken");
        try (BlockStream rows = scan("a", "CSV")) {
            assertThat(rows.next().rowCount()).isLessThan(100_000);
            context.cancel();
            assertThatThrownBy(rows::next).isInstanceOfSatisfying(UserException.class,
                    e -> assertThat(e.code()).isEqualTo(ErrorCode.QUERY_WAS_CANCELLED));
        }
    }
}
