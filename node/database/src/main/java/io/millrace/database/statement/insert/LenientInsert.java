package io.millrace.database.statement.insert;

import io.millrace.database.session.QueryResult;
import io.millrace.database.statement.StatementCall;
import io.millrace.database.system.TypedRows;
import io.millrace.database.table.definition.Definitions;
import io.millrace.database.table.insert.InsertWriter;
import io.millrace.database.table.insert.TableWriter;
import io.millrace.formats.columnar.SpilledBytes;
import io.millrace.formats.input.BlockBuilder;
import io.millrace.formats.input.StreamDecoder;
import io.millrace.formats.spreadsheet.FileBlock;
import io.millrace.formats.spreadsheet.FileContent;
import io.millrace.formats.spreadsheet.LenientFile;
import io.millrace.formats.spreadsheet.OpenQuestion;
import io.millrace.formats.spreadsheet.ReportRow;
import io.millrace.sql.settings.QuerySettings;
import io.millrace.sql.syntax.QualifiedName;
import io.millrace.sql.syntax.SqlText;
import io.millrace.sql.syntax.Statement;
import io.millrace.sql.table.ColumnDefinition;
import io.millrace.sql.table.QueryContext;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import io.millrace.values.text.FormatSettings;
import io.millrace.values.type.Field;
import io.millrace.values.type.Schema;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** One {@code INSERT … FORMAT Lenient}, which answers with what it has found. Owned by the statement's thread. */
final class LenientInsert {
    private static final int PREVIEW_ROWS = 10;
    private static final List<String> REPORT = List.of("kind String", "name String", "value String", "reason String",
            "choices Array(String)");

    private final StatementCall call;
    private final QueryContext context;
    private final LenientFile file;
    private final List<ReportRow> report = new ArrayList<>();

    /** Receives the file. */
    LenientInsert(StatementCall call, SpilledBytes spill, FormatSettings settings) {
        this.call = call;
        this.context = call.context();
        this.file = new LenientFile(call.text().data(), spill, context.settings().texts(), settings,
                context.allowance());
    }

    static boolean takes(Statement.Insert insert) {
        return insert.source() instanceof Statement.InsertSource.InlineData data
                && data.format().equalsIgnoreCase(LenientFile.FORMAT);
    }

    /**
     * Puts the file's content into the token, so that a table takes each of its blocks once. The user's token alone would drop all
     * files of a command but the first.
     */
    TableWriter.Options options(TableWriter.Options usual) {
        if (context.settings().get(QuerySettings.LOAD_AGAIN)) {
            return usual.withDeduplication(false, "");
        }
        return usual.withDeduplication(usual.deduplicate(), "file:" + file.hash() + usual.token());
    }

    /** @param columns those that may be filled; null if the table is not there */
    QueryResult describe(QualifiedName table, @Nullable List<ColumnDefinition> columns) {
        try {
            FileContent content = read(columns);
            if (columns == null) {
                Optional<String> key = LenientFile.sortingKey(content.columns());
                report.add(ReportRow.of("statement", SqlText.name(table), create(table, content.columns(), key),
                        key.map(name -> "Sorted by " + name
                                + ", so that a condition on it reads only a part of the rows.")
                                .orElse("Not sorted, as no column is a time or an identifier without gaps.")));
            }
            file.preview(content, PREVIEW_ROWS).forEach(row -> report.add(ReportRow.of("row", "", row, "")));
            content.rowCount().ifPresent(count -> report.add(ReportRow.count("rows", count)));
        } catch (OpenQuestion question) {
            report.addAll(file.findings());
            report.add(question.row());
        }
        return answer();
    }

    private FileContent read(@Nullable List<ColumnDefinition> columns) {
        FileContent content = file.read(columns == null ? null : Definitions.declaredSchema(columns).fields());
        report.addAll(file.findings());
        content.columns()
                .forEach(field -> report.add(ReportRow.of("column", field.name(), field.declaredType().text(), "")));
        return content;
    }

    private static String create(QualifiedName table, List<Field> columns, Optional<String> key) {
        return columns.stream()
                .map(field -> "    " + SqlText.quotedIdentifier(field.name()) + " " + field.declaredType().text())
                .collect(Collectors.joining(",\n", "CREATE TABLE " + SqlText.name(table) + "\n(\n",
                        "\n)\nENGINE = MergeTree\nORDER BY " + key.map(SqlText::quotedIdentifier).orElse("tuple()")));
    }

    /** @param remembersBlocks whether the table deduplicates */
    QueryResult load(InsertWriter writer, List<ColumnDefinition> columns, boolean remembersBlocks) {
        context.usage().followWrites(writer::writtenRows, writer::writtenBytes);
        boolean knowsRepeats = remembersBlocks && writer instanceof TableWriter own && own.options().deduplicate();
        try {
            FileContent content = read(columns);
            FileInsert.completing(writer, () -> write(content, writer));
        } catch (OpenQuestion question) {
            throw withOutcome(question.toUser(), writer, knowsRepeats);
        } catch (UserException e) {
            throw withOutcome(e, writer, knowsRepeats);
        }
        if (writer instanceof TableWriter table && table.hasMetOtherRows()) {
            throw otherRows(table.writtenRows() - table.repeatedRows());
        }
        if (!knowsRepeats) {
            report.addFirst(ReportRow.of("finding", "repeats", "not recognized",
                    (remembersBlocks ? "Deduplication is off" : "The table's engine may not remember what was loaded")
                            + ", so the rows are added even if the file was loaded before."));
        }
        long repeated = writer instanceof TableWriter table ? table.repeatedRows() : 0;
        report.add(ReportRow.count("rows", writer.writtenRows()));
        report.add(ReportRow.count("loaded", writer.writtenRows() - repeated));
        report.add(ReportRow.count("already_loaded", repeated));
        return answer();
    }

    private void write(FileContent content, InsertWriter writer) {
        if (content.columns().isEmpty()) {
            return;
        }
        List<ColumnDefinition> filled = content.columns()
                .stream()
                .map(field -> writer.definition().column(field.name()).orElseThrow())
                .toList();
        Schema schema = new Schema(content.columns());
        Supplier<@Nullable FileBlock> blocks = content.blocks(StreamDecoder.Limits.DEFAULT.rowCount(),
                () -> new BlockBuilder(schema, 1024, Inserts.mask(filled)));
        context.allowance().nextBatch();
        TableWriter table = writer instanceof TableWriter own ? own : null;
        for (FileBlock block = blocks.get(); block != null; block = blocks.get()) {
            if (table != null) {
                table.setPlace(block.place());
            }
            Inserts.write(block.rows().build(), block.rows().omitted(), writer);
            if (table != null && table.hasMetOtherRows()) {
                return;
            }
            context.allowance().nextBatch();
        }
    }

    private static UserException otherRows(long addedRows) {
        return new UserException(ErrorCode.BAD_ARGUMENTS,
                "The file, or a part of it, was loaded before with other rows:"
                        + " an option such as --header, --skip-lines, --last-row or --format was different, or the table's"
                        + " columns were. To go on would lose or double rows, so this load has stopped, and has added "
                        + addedRows
                        + " rows. To complete the earlier load, repeat it as it was. To read the file in the new"
                        + " way, remove its rows from the table and from the targets of its views, and load it with --again"
                        + " (in SQL: load_again = 1)");
    }

    private static UserException withOutcome(UserException e, InsertWriter writer, boolean knowsRepeats) {
        long rowCount = writer instanceof FileInsert ? 0 : writer.writtenRows(); // a file gets all rows or none
        boolean isUnknown = e.code() == ErrorCode.UNKNOWN_STATUS_OF_INSERT;
        String outcome = "Nothing of the file was loaded";
        if (rowCount > 0 || isUnknown) {
            outcome = (rowCount == 0 ? "Rows of the file may be in the table"
                    : "The first " + rowCount + " rows of the file are in the table"
                            + (isUnknown ? ", and perhaps more" : ""))
                    + (knowsRepeats
                            ? ". If the same file is loaded again, the table takes only the rest;"
                                    + " if you change the file, remove these rows first"
                            : ". Remove them before you load it again, or they are doubled");
        }
        return new UserException(e.code(), String.valueOf(e.getMessage()).stripTrailing() + ". " + outcome, e);
    }

    private QueryResult answer() {
        return call.rows(TypedRows.block(REPORT,
                report.stream()
                        .map(row -> List.<Object> of(row.kind(), row.name(), row.value(), row.reason(), row.choices()))
                        .toList()));
    }
}
