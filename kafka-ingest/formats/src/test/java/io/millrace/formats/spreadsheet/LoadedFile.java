package io.millrace.formats.spreadsheet;

import io.millrace.formats.columnar.SpilledBytes;
import io.millrace.values.allowance.Allowance;
import io.millrace.values.registry.DataTypes;
import io.millrace.values.text.FormatSettings;
import io.millrace.values.type.Field;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
import java.time.ZoneOffset;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Reads bytes as {@code INSERT … FORMAT Lenient} does, all in memory. */
record LoadedFile(String columns, List<String> rows, String findings) {
    private static final FormatSettings SETTINGS = FormatSettings.defaults(ZoneOffset.UTC);

    private static final class HeldBytes extends ByteArrayOutputStream implements SpilledBytes {
        @Override
        public void append(byte[] bytes, int from, int length) {
            write(bytes, from, length);
        }

        @Override
        public void read(long position, byte[] into) {
            System.arraycopy(buf, (int) position, into, 0, into.length);
        }
    }

    /**
     * @param table such as {@code a UInt8; b String}; empty for a new one
     * @param options such as {@code decimal=comma}
     */
    static LoadedFile of(byte[] bytes, String table, String... options) {
        Map<String, String> given = Stream.of(options)
                .map(option -> option.split("=", 2))
                .collect(Collectors.toMap(parts -> "load_" + parts[0], parts -> parts[1]));
        LenientFile file = new LenientFile(new ByteArrayInputStream(bytes), new HeldBytes(), given, SETTINGS,
                Allowance.unlimited());
        FileContent content = file.read(table.isEmpty() ? null
                : Stream.of(table.split("; ", -1))
                        .map(column -> column.split(" ", 2))
                        .map(parts -> new Field(parts[0], DataTypes.parse(parts[1])))
                        .toList());
        return new LoadedFile(
                content.columns().stream().map(f -> f.name() + " " + f.type().text()).collect(Collectors.joining("; ")),
                file.preview(content, 100_000),
                file.findings().stream().map(ReportRow::toString).collect(Collectors.joining("\n")));
    }

    static LoadedFile of(String text, String table, String... options) {
        return of(text.getBytes(StandardCharsets.UTF_8), table, options);
    }

    /** Without the signs of JSON: {@code 1,a|2,b}. */
    String cells() {
        return String.join("|", rows).replaceAll("[\\[\\]\"]", "");
    }
}
