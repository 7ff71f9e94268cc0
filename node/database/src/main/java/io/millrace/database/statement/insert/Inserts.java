package io.millrace.database.statement.insert;

import io.millrace.catalog.ddl.CatalogHolder;
import io.millrace.catalog.definition.TableEntry;
import io.millrace.catalog.definition.TableKind;
import io.millrace.database.session.ClientLink;
import io.millrace.database.session.QueryProgress;
import io.millrace.database.session.QueryResult;
import io.millrace.database.session.TemporaryTable;
import io.millrace.database.statement.SentStatement;
import io.millrace.database.statement.StatementCall;
import io.millrace.database.statement.StatementTask;
import io.millrace.database.table.LiveTables;
import io.millrace.database.table.asyncinsert.AsyncInserts;
import io.millrace.database.table.asyncinsert.AsyncWriter;
import io.millrace.database.table.definition.DecodedData;
import io.millrace.database.table.definition.Definitions;
import io.millrace.database.table.definition.ServerDefaults;
import io.millrace.database.table.definition.SmallRows;
import io.millrace.database.table.definition.StorageServices;
import io.millrace.database.table.definition.TargetColumns;
import io.millrace.database.table.distributed.ShardChoice;
import io.millrace.database.table.file.SpilledInput;
import io.millrace.database.table.insert.InsertWriter;
import io.millrace.database.table.insert.TableWriter;
import io.millrace.database.table.mergetree.InsertLimits;
import io.millrace.formats.columnar.SpilledBytes;
import io.millrace.formats.input.BlockBuilder;
import io.millrace.formats.input.DecoderUnavailableException;
import io.millrace.formats.input.InputFormats;
import io.millrace.formats.input.OmittedMask;
import io.millrace.formats.input.RowDecoder;
import io.millrace.formats.input.StreamDecoder;
import io.millrace.sql.execution.SelectExecutor;
import io.millrace.sql.execution.SelectResult;
import io.millrace.sql.function.CastSettings;
import io.millrace.sql.order.RowWeight;
import io.millrace.sql.settings.QuerySettings;
import io.millrace.sql.settings.SettingValues;
import io.millrace.sql.syntax.Expression;
import io.millrace.sql.syntax.QualifiedName;
import io.millrace.sql.syntax.Query;
import io.millrace.sql.syntax.Statement;
import io.millrace.sql.table.ColumnDefinition;
import io.millrace.sql.table.QueryContext;
import io.millrace.sql.table.TableDefinition;
import io.millrace.sql.table.TableResolver;
import io.millrace.values.allowance.Allowance;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import io.millrace.values.text.ExternalSchemas;
import io.millrace.values.text.FormatSetting;
import io.millrace.values.text.FormatSettings;
import io.millrace.values.type.Block;
import io.millrace.values.type.Schema;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/** INSERT. Stateless; any thread. */
public final class Inserts implements StatementTask<Statement.Insert> {
    private static final Duration COMMIT_TIMEOUT = Duration.ofSeconds(60);

    private final CatalogHolder catalog;
    private final LiveTables tables;
    private final ServerDefaults server;
    private final StorageServices storage;
    private final ExternalSchemas schemas;
    private final AsyncInserts queues;

    public Inserts(CatalogHolder catalog, LiveTables tables, ServerDefaults server, StorageServices storage,
            ExternalSchemas schemas, AsyncInserts queues) {
        this.catalog = catalog;
        this.tables = tables;
        this.server = server;
        this.storage = storage;
        this.schemas = schemas;
        this.queues = queues;
    }

    @Override
    public QueryResult run(Statement.Insert insert, StatementCall call) {
        try (SpilledInput spill = new SpilledInput(call.context())) {
            return LenientInsert.takes(insert) ? runLenient(insert, call, spill) : run(insert, call, spill);
        }
    }

    private QueryResult runLenient(Statement.Insert insert, StatementCall call, SpilledBytes spill) {
        QueryContext context = call.context();
        if (!(insert.target() instanceof Statement.InsertTarget.Table(QualifiedName name))) {
            throw new UserException(ErrorCode.NOT_IMPLEMENTED, "FORMAT Lenient needs a table, not a table function");
        }
        SettingValues settings = context.settings();
        boolean isDryRun = settings.get(QuerySettings.LOAD_DRY_RUN);
        LenientInsert lenient = new LenientInsert(call, spill, formatSettings(context));
        Optional<TemporaryTable> temporary = TemporaryTable.find(name, context);
        if (temporary.isEmpty() && isDryRun && catalog.catalog().attached(call.fullName(name)).isEmpty()) {
            return lenient.describe(name, null);
        }
        InsertWriter writer;
        boolean remembersBlocks = false;
        if (temporary.isPresent()) {
            writer = new TemporaryWriter(temporary.get(), context);
        } else {
            TableEntry table = isDryRun ? catalog.catalog().require(call.fullName(name)) : target(call.fullName(name));
            context.usage().addTable(table.name());
            queues.flushAnswered(table);
            writer = FileInsert.around(writer(table, lenient.options(options(insert.source(), settings)), settings),
                    table,
                    server, settings);
            remembersBlocks = table.kind() == TableKind.MERGE_TREE || table.kind() == TableKind.DISTRIBUTED;
        }
        List<ColumnDefinition> columns = columns(insert, writer.definition());
        return isDryRun ? lenient.describe(name, columns) : lenient.load(writer, columns, remembersBlocks);
    }

    private QueryResult run(Statement.Insert insert, StatementCall call, SpilledBytes spill) {
        QueryContext context = call.context();
        InsertWriter writer = switch (insert.target()) {
            case Statement.InsertTarget.Table table -> writer(table.name(), insert.source(), context);
            case Statement.InsertTarget.TableFunction function ->
                FileInsert.ofFunction(function.call(), insert, tables, server, context);
        };
        FileInsert.completing(writer, () -> send(insert, call, spill, writer));
        return new QueryResult.Done(new QueryProgress(context.readRows(), context.readBytes(), writer.writtenRows(),
                writer.writtenBytes(), writer.writtenRows(), writer.writtenBytes(), context.elapsedNs(),
                context.allowance().peakBytes()));
    }

    private void send(Statement.Insert insert, StatementCall call, SpilledBytes spill, InsertWriter writer) {
        QueryContext context = call.context();
        SentStatement text = call.text();
        ClientLink client = call.client();
        List<ColumnDefinition> columns = columns(insert, writer.definition());
        context.usage().followWrites(writer::writtenRows, writer::writtenBytes);
        switch (insert.source()) {
            case Statement.InsertSource.FromQuery q -> {
                TablesWithInput sources = new TablesWithInput(tables,
                        (table, schema) -> input(table, schema, text, spill, client, context));
                Query query = insert.target() instanceof Statement.InsertTarget.Table
                        ? InsertedStructure.given(q.query(), columns, context.settings())
                        : q.query();
                fromQuery(query, sources, columns, writer, context);
                sources.drain(context);
            }
            case Statement.InsertSource.InlineData d -> {
                Optional<Supplier<@Nullable Block>> blocks = text.hasData() ? Optional.empty()
                        : client.requestRows(writer.definition(), Definitions.declaredSchema(columns),
                                context.settings());
                blocks.ifPresentOrElse(sent -> fromClient(sent, columns, writer, context),
                        () -> fromData(d.format(), text, spill, columns, writer, context));
                if (writer instanceof AsyncWriter async) {
                    async.finish(blocks.isPresent() ? "Native" : d.format(), context, client);
                }
            }
        }
    }

    private InsertWriter writer(QualifiedName name, Statement.InsertSource source, QueryContext context) {
        Optional<TemporaryTable> temporary = TemporaryTable.find(name, context);
        if (temporary.isPresent()) {
            return new TemporaryWriter(temporary.get(), context);
        }
        TableEntry table = target(name.inDatabase(context.currentDatabase()));
        context.usage().addTable(table.name());
        SettingValues settings = context.settings();
        TableWriter.Options options = options(source, settings);
        if (source instanceof Statement.InsertSource.InlineData && table.kind() != TableKind.FILE
                && AsyncWriter.isWanted(table, settings, options)) {
            return new AsyncWriter(queues, table, settings, options, changed -> {
                TableWriter writer = writer(table, changed, settings);
                writer.setNotices(context::notice);
                return writer;
            });
        }
        queues.flushAnswered(table);
        TableWriter writer = writer(table, options, settings);
        writer.setNotices(context::notice);
        return FileInsert.around(writer, table, server, settings);
    }

    private TableEntry target(QualifiedName name) {
        if (!TableKind.WITHOUT_ZOOKEEPER.contains(catalog.catalog().require(name).kind())) {
            storage.requireAtWork();
            storage.awaitDefinitions(); // a missed view would never get the rows
        }
        return catalog.catalog().require(name);
    }

    private TableWriter writer(TableEntry table, TableWriter.Options options, SettingValues settings) {
        TableWriter writer = tables.inserts().writer(table, options, settings);
        writer.setBeforeCommit(queues::flushAnswered); // of two rows with one key, the later insert must win
        writer.setIgnoresViewErrors(settings.get(QuerySettings.MATERIALIZED_VIEWS_IGNORE_ERRORS));
        writer.setShardChoice(ShardChoice.of(settings));
        writer.setKeeperMapStrict(settings.get(QuerySettings.KEEPER_MAP_STRICT_MODE));
        return writer;
    }

    /** The rows of CREATE TABLE … AS SELECT. */
    public void fill(QualifiedName name, Query query, QueryContext context) {
        TableEntry table = catalog.catalog().require(name);
        TableWriter writer = tables.inserts()
                .writer(table, options(new Statement.InsertSource.FromQuery(query), context.settings()),
                        context.settings());
        writer.setShardChoice(ShardChoice.of(context.settings()));
        fill(FileInsert.around(writer, table, server, context.settings()), query, context);
    }

    public void fill(TemporaryTable table, Query query, QueryContext context) {
        fill(new TemporaryWriter(table, context), query, context);
    }

    private void fill(InsertWriter writer, Query query, QueryContext context) {
        List<ColumnDefinition> columns = writer.definition()
                .columns()
                .stream()
                .filter(ColumnDefinition::isOrdinary)
                .toList();
        context.usage().followWrites(writer::writtenRows, writer::writtenBytes);
        FileInsert.completing(writer, () -> fromQuery(query, tables, columns, writer, context));
    }

    private static List<ColumnDefinition> columns(Statement.Insert insert, TableDefinition definition) {
        if (!insert.columns().isEmpty()) {
            List<ColumnDefinition> named = new ArrayList<>();
            Set<String> seen = new HashSet<>();
            for (String name : insert.columns()) {
                ColumnDefinition column = definition.column(name)
                        .orElseThrow(() -> new UserException(ErrorCode.NO_SUCH_COLUMN_IN_TABLE,
                                "No such column " + name + " in table " + definition.fullName()));
                if (column.kind() == ColumnDefinition.Kind.MATERIALIZED
                        || column.kind() == ColumnDefinition.Kind.ALIAS) {
                    throw new UserException(ErrorCode.ILLEGAL_COLUMN,
                            "Cannot insert column " + name + ", because it is " + column.kind() + " column");
                }
                if (!seen.add(name)) {
                    throw new UserException(ErrorCode.DUPLICATE_COLUMN,
                            "Column " + name + " in table " + definition.fullName()
                                    + " specified more than once");
                }
                named.add(column);
            }
            return named;
        }
        return definition.columns()
                .stream()
                .filter(c -> c.isOrdinary() && !insert.exceptColumns().contains(c.name()))
                .toList();
    }

    /**
     * Rows of a SELECT are deduplicated only by a token, or when ORDER BY ALL makes the same rows the same block, as
     * deduplicate_insert_select = 'enable_when_possible' says: two equal answers are no sign of a repeated INSERT.
     */
    static TableWriter.Options options(Statement.InsertSource source, SettingValues settings) {
        String token = settings.get(QuerySettings.INSERT_DEDUPLICATION_TOKEN);
        boolean isRepeatable = !(source instanceof Statement.InsertSource.FromQuery selected)
                || !token.isEmpty()
                || selected.query() instanceof Query.Select select && ordersByAll(select);
        return new TableWriter.Options(
                isRepeatable && settings.get(QuerySettings.INSERT_DEDUPLICATE)
                        && !settings.get(QuerySettings.DEDUPLICATE_INSERT).equals("disable"),
                token,
                settings.get(QuerySettings.MAX_PARTITIONS_PER_INSERT_BLOCK),
                settings.get(QuerySettings.OPTIMIZE_ON_INSERT),
                commitTimeout(settings),
                settings.get(QuerySettings.DEDUPLICATE_BLOCKS_IN_DEPENDENT_MATERIALIZED_VIEWS),
                InsertLimits.of(settings));
    }

    private static Duration commitTimeout(SettingValues settings) {
        Duration limit = Duration.ofMillis(Math.round(settings.get(QuerySettings.MAX_EXECUTION_TIME).toNanos() / 1e6));
        return limit.isZero() || limit.compareTo(COMMIT_TIMEOUT) > 0 ? COMMIT_TIMEOUT : limit;
    }

    private static boolean ordersByAll(Query.Select select) {
        return select.orderBy().size() == 1
                && select.orderBy().getFirst().expression() instanceof Expression.Identifier name
                && name.joined().equals("ALL");
    }

    private static void fromQuery(Query query, TableResolver tables, List<ColumnDefinition> columns,
            InsertWriter writer, QueryContext context) {
        try (SelectResult result = SelectExecutor.execute(query, context, tables)) {
            SelectedColumns selected = new SelectedColumns(result.schema(), Definitions.declaredSchema(columns),
                    context.settings().get(QuerySettings.INSERT_NULL_AS_DEFAULT), CastSettings.of(context));
            // The dictionaries of sorted rows depend on whether the sort has spilled, and must not decide where a block ends.
            boolean isRepeatableSort = query instanceof Query.Select select && !select.orderBy().isEmpty()
                    && options(new Statement.InsertSource.FromQuery(query), context.settings()).deduplicate();
            fromBlocks(result::next, _ -> selected,
                    isRepeatableSort ? block -> RowWeight.exactBytes(block.columns()) : Block::sizeBytes, columns,
                    writer, context);
        }
    }

    /** The blocks of the table function {@code input}. */
    private Supplier<@Nullable Block> input(TableDefinition table, Schema schema, SentStatement text,
            SpilledBytes spill,
            ClientLink client, QueryContext context) {
        String format = text.parsed().format();
        if (format == null) {
            throw new UserException(ErrorCode.INVALID_USAGE_OF_INPUT,
                    "Table function input needs FORMAT at the end of the statement, followed by the data");
        }
        Supplier<@Nullable Block> sent = text.hasData() ? null
                : client.requestRows(table, schema, context.settings()).orElse(null);
        if (sent != null) {
            return () -> {
                Block block = sent.get();
                return block == null || block.rowCount() == 0 ? block
                        : converted(inOrderOf(schema, block), schema, context);
            };
        }
        DecodedData data = decoded(format, text, spill, schema, () -> new BlockBuilder(schema, 1024), context);
        return () -> {
            BlockBuilder rows = data.next();
            return rows == null ? null : rows.build();
        };
    }

    private static Block converted(Block block, Schema schema, QueryContext context) {
        return new SelectedColumns(block.schema(), schema, true, CastSettings.of(context)).apply(block, null, 0);
    }

    /** A client's blocks may have the columns in any order, and with other types. */
    private static void fromClient(Supplier<@Nullable Block> sent, List<ColumnDefinition> columns, InsertWriter writer,
            QueryContext context) {
        Schema target = Definitions.declaredSchema(columns);
        boolean nullAsDefault = context.settings().isOn(FormatSetting.INPUT_FORMAT_NULL_AS_DEFAULT);
        fromBlocks(() -> {
            context.allowance().nextBatch();
            Block block = sent.get();
            return block == null ? null : inOrderOf(target, block);
        }, source -> new SelectedColumns(source, target, nullAsDefault, CastSettings.of(context)), Block::sizeBytes,
                columns, writer, context);
    }

    private static Block inOrderOf(Schema target, Block block) {
        List<String> wanted = target.names();
        Schema sent = block.schema();
        if (sent.size() != wanted.size() || wanted.stream().anyMatch(name -> sent.indexOf(name) < 0)) {
            throw new UserException(ErrorCode.INCORRECT_DATA, "The INSERT has the columns " + wanted
                    + ", but a block has " + sent.names());
        }
        return SmallRows.pick(block, wanted);
    }

    private static void fromBlocks(Supplier<@Nullable Block> blocks, Function<Schema, SelectedColumns> conversion,
            ToLongFunction<Block> weight,
            List<ColumnDefinition> columns, InsertWriter writer, QueryContext context) {
        long blockRows = context.settings().get(QuerySettings.MIN_INSERT_BLOCK_SIZE_ROWS);
        long blockBytes = Math.min(context.settings().get(QuerySettings.MIN_INSERT_BLOCK_SIZE_BYTES),
                mostBlockBytes(context));
        BlockGatherer gathered = new BlockGatherer(Definitions.declaredSchema(columns), context.allowance());
        OmittedMask omitted = mask(columns);
        long gatheredWeight = 0;
        for (Block block = blocks.get(); block != null; block = blocks.get()) {
            if (block.rowCount() > 0) {
                Block converted = conversion.apply(block.schema()).apply(block, omitted, gathered.rowCount());
                gathered.add(converted);
                gatheredWeight += weight.applyAsLong(converted);
            }
            if (gathered.rowCount() >= blockRows || gatheredWeight >= blockBytes) {
                write(gathered, omitted, writer);
                gatheredWeight = 0;
                omitted = mask(columns);
            }
        }
        write(gathered, omitted, writer);
    }

    static void write(BlockGatherer gathered, @Nullable OmittedMask omitted, InsertWriter writer) {
        write(gathered.take(), omitted, writer);
        gathered.clear();
    }

    /** With the sorted copy and the parts, a block on its way to disk takes several times its size. */
    static long mostBlockBytes(QueryContext context) {
        return Math.max(1 << 20, context.allowance().budgetBytes() / 8);
    }

    static void write(Block block, @Nullable OmittedMask omitted, InsertWriter writer) {
        Allowance.leaving(written -> 0, () -> {
            Allowance.ask(block.sizeBytes());
            writer.write(block, omitted);
            return block;
        });
    }

    private void fromData(String format, SentStatement text, SpilledBytes spill, List<ColumnDefinition> columns,
            InsertWriter writer, QueryContext context) {
        Schema schema = Definitions.declaredSchema(columns);
        Supplier<BlockBuilder> blocks = () -> new BlockBuilder(schema, 1024, mask(columns));
        if (text.isWhole()) {
            RowDecoder decoder = InputFormats.decoder(format, schema, formatSettings(context),
                    new ValuesExpressions(context));
            fromMemory(decoder, text, blocks.get(), context.settings().get(QuerySettings.MAX_INSERT_BLOCK_SIZE),
                    writer);
        } else {
            fromStream(decoded(format, text, spill, schema, blocks, context), writer, context);
        }
    }

    private FormatSettings formatSettings(QueryContext context) {
        return context.settings().formats(FormatSettings.defaults(context.serverZone()).withSchemas(schemas));
    }

    private DecodedData decoded(String format, SentStatement text, SpilledBytes spill, Schema schema,
            Supplier<BlockBuilder> blocks, QueryContext context) {
        int blockRows = Math.clamp(context.settings().get(QuerySettings.MAX_INSERT_BLOCK_SIZE), 1,
                StreamDecoder.Limits.DEFAULT.rowCount());
        long mostBytes = mostBlockBytes(context);
        StreamDecoder.Limits limits = new StreamDecoder.Limits(blockRows,
                Math.min(mostBytes, StreamDecoder.Limits.DEFAULT.blockSizeBytes()),
                (int) Math.min(mostBytes, StreamDecoder.Limits.DEFAULT.rowSizeBytes()));
        StreamDecoder decoder = new StreamDecoder(format, schema, formatSettings(context), limits, blocks,
                new ValuesExpressions(context));
        decoder.spillTo(spill, context.allowance());
        return new DecodedData(decoder, text.data(), context.allowance()::checkRunning, SentStatement::unreadable);
    }

    /** Short data: nothing is inserted when any row of them is bad. */
    private static void fromMemory(RowDecoder decoder, SentStatement text, BlockBuilder builder, long maxRows,
            InsertWriter writer) {
        int offset = text.parsed().dataOffset();
        try {
            decoder.decode(text.bytes(), offset, text.bytes().length - offset, builder);
        } catch (DecoderUnavailableException e) {
            throw e.toUser("the data");
        }
        OmittedMask omitted = builder.omitted();
        Block all = builder.build();
        if (all.rowCount() <= maxRows) {
            write(all, omitted, writer);
            return;
        }
        if (omitted != null && TargetColumns.hasOmitted(omitted, all.schema().size())) {
            write(all, omitted, writer); // the mask indexes the rows of the whole block
            return;
        }
        for (int from = 0; from < all.rowCount(); from += (int) maxRows) {
            write(all.slice(from, (int) Math.min(all.rowCount(), from + maxRows)), null, writer);
        }
    }

    /** Long data: blocks before a bad row are inserted, as ClickHouse does; sent again, they are found to be duplicates. */
    private static void fromStream(DecodedData data, InsertWriter writer, QueryContext context) {
        for (BlockBuilder full = data.next(); full != null; full = data.next()) {
            OmittedMask omitted = full.omitted();
            write(full.build(), omitted, writer);
            context.allowance().nextBatch();
        }
    }

    /** Tracks omitted cells of columns that have a DEFAULT; null when there is none. */
    static @Nullable OmittedMask mask(List<ColumnDefinition> columns) {
        boolean[] tracked = new boolean[columns.size()];
        boolean isNeeded = false;
        for (int i = 0; i < tracked.length; i++) {
            tracked[i] = columns.get(i).kind() == ColumnDefinition.Kind.DEFAULT;
            isNeeded |= tracked[i];
        }
        return isNeeded ? new OmittedMask(tracked) : null;
    }
}
