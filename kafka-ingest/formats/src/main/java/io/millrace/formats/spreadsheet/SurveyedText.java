package io.millrace.formats.spreadsheet;

import io.millrace.formats.infer.LosslessGuess;
import io.millrace.formats.input.BlockBuilder;
import io.millrace.values.allowance.Allowance;
import io.millrace.values.text.FormatSetting;
import io.millrace.values.text.FormatSettings;
import io.millrace.values.text.ReadContext;
import io.millrace.values.type.Field;
import io.millrace.values.type.Schema;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.OptionalLong;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** A text with separators, or JSON objects, after steps 2 to 6. */
final class SurveyedText implements FileContent {
    private static final int HEAD_BYTES = 64 << 10;
    /** Blocks must end at the same rows on all nodes, or a repeated load would not be recognized. So this is no setting. */
    private static final long BLOCK_BYTES = 32 << 20;
    private static final int CELL_BYTES = 8;
    private static final int CHECKED_BYTES = 1 << 20;

    private final Supplier<NamedRecords> passes;
    private final FormatSettings settings;
    private final List<byte[]> nullWords;
    private final long rowCount;
    /** Of the file, not of the table: an ALTER between two loads must not move the ends of the blocks. */
    private final int width;
    private final List<ColumnReading> readings;

    /** @param table null if it is not there yet */
    SurveyedText(KeptUpload file, @Nullable List<Field> table, LoadOptions options, FormatSettings settings,
            Allowance allowance, FileFindings findings) {
        // Cells are respelled as ISO 8601, so the order counts only for the times inside objects and arrays.
        this.settings = settings.with(LosslessGuess.NO_DATE_GUESSES)
                .with(FormatSetting.DATE_TIME_INPUT_FORMAT,
                        options.is(LoadOption.DATE_ORDER, "mdy") ? "best_effort_us" : "best_effort");
        this.nullWords = options.list(LoadOption.NULL).stream().map(w -> w.getBytes(StandardCharsets.UTF_8)).toList();
        TextEncoding encoding = TextEncoding.of(file, options, findings); // step 2
        Supplier<Supplier<byte[]>> text = () -> encoding.utf8(file);
        byte[] first = text.get().get();
        String head = new String(first, 0, Math.min(first.length, HEAD_BYTES), StandardCharsets.UTF_8);
        boolean hasNames = true;
        if (JsonRecords.begins(head) && options.given(LoadOption.SEPARATOR).isEmpty()) {
            findings.add("format", "JSON", "Each object is a row");
            this.passes = () -> new NamedRecords.OfJson(new JsonRecords(text.get(), settings));
        } else { // step 3
            DelimitedRecords.Dialect dialect = Separators.find(text, head, options, findings);
            SheetLayout layout = SheetLayout.find(HeadLine.read(new DelimitedRecords(text.get(), dialect), options),
                    dialect.separator(), new TargetColumnNames(table == null ? List.of() : table), options, findings);
            hasNames = !layout.header().isEmpty();
            this.passes = () -> new SiftedRows(new DelimitedRecords(text.get(), dialect), dialect.separator(),
                    layout,
                    options);
        }
        FileColumns columns = new FileColumns(table, hasNames, options.list(LoadOption.TEXT), nullWords);
        NamedRecords rows = passes.get();
        this.rowCount = columns.survey(rows); // step 4
        this.width = rows.names().size();
        rows.report(findings);
        List<ColumnSurvey> used = columns.used(settings.isOn(FormatSetting.INPUT_FORMAT_SKIP_UNKNOWN_FIELDS), findings);
        FileSpellings spellings = new FileSpellings(
                used.stream().filter(column -> ColumnReading.roleOf(column) != ColumnRole.TEXT).toList(), options,
                findings);
        this.readings = used.stream().map(column -> ColumnReading.of(column, rowCount, spellings, findings)).toList();
        check(readings.stream().filter(reading -> !reading.isSure()).toList(), allowance); // step 6
    }

    private void check(List<ColumnReading> unsure, Allowance allowance) {
        if (!unsure.isEmpty()) {
            Schema schema = new Schema(unsure.stream().map(ColumnReading::field).toList());
            Pass pass = new Pass(unsure, Integer.MAX_VALUE, CHECKED_BYTES, () -> new BlockBuilder(schema, 1024));
            while (pass.get() != null) {
                allowance.nextBatch();
            }
        }
    }

    @Override
    public List<Field> columns() {
        return readings.stream().map(ColumnReading::field).toList();
    }

    @Override
    public OptionalLong rowCount() {
        return OptionalLong.of(rowCount);
    }

    @Override
    public Supplier<@Nullable FileBlock> blocks(int mostRows, Supplier<BlockBuilder> builders) {
        return new Pass(readings, mostRows, BLOCK_BYTES, builders); // step 7
    }

    private final class Pass implements Supplier<@Nullable FileBlock> {
        private final NamedRecords rows = passes.get();
        private final int mostRows;
        private final long mostBytes;
        private final Supplier<BlockBuilder> builders;
        private final CellWriter[] writers;

        Pass(List<ColumnReading> columns, int mostRows, long mostBytes, Supplier<BlockBuilder> builders) {
            this.mostRows = mostRows;
            this.mostBytes = mostBytes;
            this.builders = builders;
            ReadContext context = new ReadContext(settings);
            BlockBuilder first = builders.get();
            this.writers = IntStream.range(0, columns.size())
                    .mapToObj(i -> new CellWriter(columns.get(i), i, nullWords, context, first))
                    .toArray(CellWriter[]::new);
        }

        @Override
        public @Nullable FileBlock get() {
            BlockBuilder block = builders.get();
            Stream.of(writers).forEach(writer -> writer.bind(block));
            RecordReader record = rows.record();
            long bytes = 0;
            int count = 0;
            long firstLine = 0;
            long lastLine = 0;
            while (count < mostRows && bytes < mostBytes && rows.next()) {
                for (CellWriter writer : writers) {
                    writer.append(record);
                }
                for (int cell = 0; cell < record.count; cell++) {
                    bytes += record.to[cell] - record.from[cell];
                }
                bytes += (long) CELL_BYTES * width;
                firstLine = count == 0 ? record.line : firstLine;
                lastLine = record.line;
                count++;
            }
            return count == 0 ? null : new FileBlock(block, "lines_" + firstLine + "_" + lastLine + "_" + count);
        }
    }
}
