package io.millrace.pipelines.verify;

import io.millrace.database.session.TemporaryTable;
import io.millrace.database.statement.insert.BlockGatherer;
import io.millrace.database.system.TextRows;
import io.millrace.database.table.mirror.MirrorTables;
import io.millrace.formats.debezium.ChangeColumns;
import io.millrace.formats.debezium.ChangePosition;
import io.millrace.formats.debezium.SourceHistory;
import io.millrace.formats.input.BlockBuilder;
import io.millrace.pipelines.mirror.MirrorNode;
import io.millrace.pipelines.source.SourceQueries;
import io.millrace.sql.execution.SelectExecutor;
import io.millrace.sql.execution.SelectResult;
import io.millrace.sql.syntax.SqlText;
import io.millrace.sql.table.QueryContext;
import io.millrace.values.allowance.Allowance;
import io.millrace.values.column.FixedBytesColumn;
import io.millrace.values.type.Block;
import io.millrace.values.type.Columns;
import io.millrace.values.type.Field;
import io.millrace.values.type.Schema;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Reads the stored rows of a mirror in all shards, as the definer of its view. Each read first waits until the replicas have all committed rows.
 *
 * @param allowance of the whole verification
 */
record MirrorReads(MirrorNode node, MirrorTables mirror, Allowance allowance) {

    private static final String KEYS = "_cdc_keys";

    /** Returns the rows that queries see, from after one key up to another. An empty key stands for the end of the table. */
    Block range(ComparedColumns columns, Optional<List<byte[]>> after, Optional<List<byte[]>> last, long limit) {
        return select(columns.compared(), " FINAL WHERE " + beyond(columns, after, ">", ">") + " AND "
                + beyond(columns, last, "<", "<=") + " LIMIT " + limit, "", Optional.empty());
    }

    /** Returns a key up to which the table has at most so many rows after another; empty if the table ends before. */
    Optional<List<byte[]>> boundAfter(ComparedColumns columns, Optional<List<byte[]>> after, int rowCount) {
        Block bound = select(columns.key(),
                " WHERE " + beyond(columns, after, ">", ">") + " ORDER BY " + list(columns.key()) + " LIMIT 1 OFFSET "
                        + (rowCount - 1),
                ", final = 0", Optional.empty());
        return bound.rowCount() == 0 ? Optional.empty() : Optional.of(columns.textOf(bound, 0));
    }

    /** Returns the highest version of each of some keys that has one, which may be a delete marker. Its last two columns are the version and that flag. */
    Block latest(ComparedColumns columns, Block keys) {
        return select(
                new Schema(Stream
                        .concat(columns.stored().stream(),
                                Stream.of(ChangeColumns.VERSION, ChangeColumns.DELETED).map(ChangeColumns::field))
                        .toList()),
                " WHERE (" + list(columns.key()) + ") IN (SELECT * FROM " + KEYS + ") ORDER BY " + ChangeColumns.VERSION
                        + " DESC LIMIT 1 BY " + list(columns.key()),
                ", final = 0", Optional.of(keys));
    }

    /** Returns the connector's time of the latest change or event that the mirror has committed. */
    long latestTimeMs() {
        Block highest = run(new Schema(List.of(ChangeColumns.field(ChangeColumns.VERSION))),
                "max(" + ChangeColumns.VERSION + ")", "", ", final = 0", Optional.empty());
        SourceHistory history = mirror.history();
        return Stream
                .concat(Stream.of(ChangePosition.of((FixedBytesColumn) highest.column(0), 0), history.truncatedAt(),
                        history.snapshotAt()),
                        history.changes().stream().map(SourceHistory.SchemaChange::at))
                .mapToLong(ChangePosition::timeMs)
                .max()
                .orElseThrow();
    }

    private static String beyond(ComparedColumns columns, Optional<List<byte[]>> key, String strict, String last) {
        List<Field> fields = columns.key().fields();
        return key.map(
                texts -> SourceQueries.beyond(fields.stream().map(field -> SqlText.identifier(field.name())).toList(),
                        IntStream.range(0, fields.size())
                                .mapToObj(i -> "CAST(unhex('" + HexFormat.of().formatHex(texts.get(i)) + "'), "
                                        + SqlText.string(fields.get(i).type().text()) + ")")
                                .toList(),
                        strict, last))
                .orElse("1");
    }

    private static String list(Schema columns) {
        return columns.names().stream().map(SqlText::identifier).collect(Collectors.joining(", "));
    }

    private Block select(Schema wanted, String clauses, String settings, Optional<Block> keys) {
        return run(wanted, list(wanted), clauses, settings, keys);
    }

    private Block run(Schema wanted, String selected, String clauses, String settings, Optional<Block> keys) {
        allowance.checkRunning();
        try (Allowance memory = allowance.forTask();
                TemporaryTable keyTable = TemporaryTable.external(KEYS, keys.map(Block::schema).orElse(wanted),
                        memory)) {
            keys.ifPresent(keyTable::add);
            QueryContext context = node.services()
                    .server()
                    .contextOf(mirror.view())
                    .forTask(mirror.queue().database(), memory, Map.of(KEYS, keyTable));
            node.tables().catchUp(mirror.local());
            BlockGatherer rows = new BlockGatherer(wanted, memory);
            try (SelectResult result = SelectExecutor.execute(
                    TextRows.parse("SELECT " + selected + " FROM " + SqlText.name(mirror.target().name()) + clauses
                            + MirrorTables.ALL_ROWS + settings),
                    context, node.tables())) {
                if (!result.schema()
                        .fields()
                        .stream()
                        .map(Field::type)
                        .toList()
                        .equals(wanted.fields().stream().map(Field::type).toList())) {
                    throw new Redefined();
                }
                for (Block block = result.next(); block != null; block = result.next()) {
                    rows.add(new Block(wanted, block.columns().stream().map(Columns::full).toList(), block.rowCount()));
                }
            }
            return rows.rowCount() == 0 ? new BlockBuilder(wanted, 0).build() : rows.take();
        }
    }
}
