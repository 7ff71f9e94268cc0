package io.millrace.database.statement.insert;

import io.millrace.catalog.definition.TableEntry;
import io.millrace.catalog.definition.TableKind;
import io.millrace.database.table.LiveTables;
import io.millrace.database.table.definition.ServerDefaults;
import io.millrace.database.table.definition.TargetColumns;
import io.millrace.database.table.file.FileFunction;
import io.millrace.database.table.file.FileOutput;
import io.millrace.database.table.file.FileTable;
import io.millrace.database.table.file.InsertOutput;
import io.millrace.database.table.file.S3Function;
import io.millrace.database.table.insert.InsertWriter;
import io.millrace.formats.input.OmittedMask;
import io.millrace.sql.execution.SelectExecutor;
import io.millrace.sql.settings.SettingValues;
import io.millrace.sql.syntax.Expression;
import io.millrace.sql.syntax.Statement;
import io.millrace.sql.table.FileCall;
import io.millrace.sql.table.QueryContext;
import io.millrace.sql.table.S3Call;
import io.millrace.sql.table.TableDefinition;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import io.millrace.values.type.Block;
import io.millrace.values.type.Schema;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** One INSERT into {@code file()}, {@code s3()} or a File table. The file changes once, after the last block. Owned by the statement's thread. */
abstract sealed class FileInsert<O extends InsertOutput> implements InsertWriter {
    private @Nullable O output;

    /** Does the work of an INSERT. If that is for a file, the file then gets all its rows, or none if the work fails. */
    static void completing(InsertWriter writer, Runnable work) {
        if (writer instanceof FileInsert<?> insert) {
            insert.complete(work);
        } else {
            work.run();
        }
    }

    private void complete(Runnable work) {
        try (O opened = open()) {
            output = opened;
            work.run();
            commit(opened);
        }
    }

    /** The writer itself, unless the table is a File table. */
    static InsertWriter around(InsertWriter writer, TableEntry table, ServerDefaults server, SettingValues settings) {
        return table.kind() == TableKind.FILE
                ? new IntoTable(new FileTable(table, server), writer, settings)
                : writer;
    }

    /** @throws UserException NOT_IMPLEMENTED (48) for any function but {@code file} and {@code s3} */
    static InsertWriter ofFunction(Expression.FunctionCall call, Statement.Insert insert, LiveTables tables,
            ServerDefaults server,
            QueryContext context) {
        Supplier<Optional<Schema>> selected = () -> insert.source() instanceof Statement.InsertSource.FromQuery q
                ? Optional.of(
                        SelectExecutor.describe(q.query(), context, new TablesWithInput(tables, (_, _) -> () -> null)))
                : Optional.empty();
        if (S3Call.isOne(call)) {
            return new IntoFunction(new S3Function(server, tables.s3()).target(
                    S3Function.evaluate(call, context), Optional.ofNullable(insert.partitionBy()), selected, context),
                    context);
        }
        S3Call.refuseCluster(call);
        if (!call.name().equals(FileCall.FUNCTION)) {
            throw new UserException(ErrorCode.NOT_IMPLEMENTED,
                    "INSERT INTO FUNCTION is not supported for " + call.name() + ", only for file and s3");
        }
        if (insert.partitionBy() != null) {
            throw new UserException(ErrorCode.NOT_IMPLEMENTED, "PARTITION BY is not supported for file, only for s3");
        }
        return new IntoFunction(new FileFunction(server)
                .target(FileFunction.evaluate(call, context), selected, context), context);
    }

    abstract O open();

    abstract void commit(O opened);

    final O output() {
        return Objects.requireNonNull(output, "not within completing");
    }

    /** The blocks take the usual insert path, so that the table's views get them. */
    private static final class IntoTable extends FileInsert<FileOutput> {
        private final FileTable table;
        private final InsertWriter writer;
        private final SettingValues settings;

        IntoTable(FileTable table, InsertWriter writer, SettingValues settings) {
            this.table = table;
            this.writer = writer;
            this.settings = settings;
        }

        @Override
        FileOutput open() {
            return table.output(settings);
        }

        @Override
        void commit(FileOutput opened) {
            table.commit(opened);
        }

        @Override
        public TableDefinition definition() {
            return writer.definition();
        }

        @Override
        public void write(Block block, @Nullable OmittedMask omitted) {
            table.writingTo(output(), () -> writer.write(block, omitted));
        }

        @Override
        public long writtenRows() {
            return writer.writtenRows();
        }

        @Override
        public long writtenBytes() {
            return writer.writtenBytes();
        }
    }

    private static final class IntoFunction extends FileInsert<InsertOutput> {
        private final FileFunction.Target target;
        private final TargetColumns columns;
        private final AtomicLong rows = new AtomicLong();
        private final AtomicLong bytes = new AtomicLong();

        IntoFunction(FileFunction.Target target, QueryContext context) {
            this.target = target;
            this.columns = new TargetColumns(target.definition(), context.serverZone(), () -> context);
        }

        @Override
        InsertOutput open() {
            return target.output().get();
        }

        @Override
        void commit(InsertOutput opened) {
            opened.commit();
        }

        @Override
        public TableDefinition definition() {
            return target.definition();
        }

        @Override
        public void write(Block block, @Nullable OmittedMask omitted) {
            output().write(columns.complete(block, omitted));
            rows.addAndGet(block.rowCount());
            bytes.addAndGet(block.sizeBytes());
        }

        @Override
        public long writtenRows() {
            return rows.get();
        }

        @Override
        public long writtenBytes() {
            return bytes.get();
        }
    }
}
