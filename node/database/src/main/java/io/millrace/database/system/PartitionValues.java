package io.millrace.database.system;

import io.millrace.catalog.definition.TableEntry;
import io.millrace.catalog.definition.TableKind;
import io.millrace.coordination.failure.CorruptionException;
import io.millrace.sql.execution.CompiledExpressions;
import io.millrace.sql.syntax.Expression;
import io.millrace.sql.table.TableDefinition;
import io.millrace.storage.part.ManifestColumn;
import io.millrace.storage.part.TableColumn;
import io.millrace.storage.part.TableLayout;
import io.millrace.storage.replica.TableReplica;
import io.millrace.storage.store.PartRecord;
import io.millrace.storage.table.PartIndex;
import io.millrace.storage.table.PartSnapshot;
import io.millrace.storage.table.PartitionIds;
import io.millrace.storage.table.ReadRequest;
import io.millrace.storage.table.TableScan;
import io.millrace.storage.table.TableStorage;
import io.millrace.storage.table.VisiblePart;
import io.millrace.values.allowance.Allowance;
import io.millrace.values.column.Cells;
import io.millrace.values.column.Column;
import io.millrace.values.column.StringColumn;
import io.millrace.values.error.UserException;
import io.millrace.values.text.Integers;
import io.millrace.values.type.Block;
import io.millrace.values.type.Columns;
import io.millrace.values.type.string.StringType;
import io.millrace.values.type.time.DateTime64Type;
import io.millrace.values.type.time.DateTimeType;
import io.millrace.values.type.time.DateType;
import java.nio.charset.StandardCharsets;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The values behind the partition ids of one table. A part stores only the id, so a value is computed from a row. For one scan. */
final class PartitionValues {
    private static final Logger LOG = LoggerFactory.getLogger(PartitionValues.class);
    private static final List<String> RANGE_COLUMNS = List.of("min_date", "max_date", "min_time", "max_time");

    /** Days and seconds since 1970; zeros where the partition key has no such column. */
    record Range(long minDate, long maxDate, long minTime, long maxTime) {
        static final Range NONE = new Range(0, 0, 0, 0);
    }

    /** @param text the key's value as a String */
    private record Key(PartIndex index, CompiledExpressions text, List<TableColumn> columns) {}

    private final boolean wantsText;
    private final boolean wantsRange;
    private final @Nullable Key key;
    private final Map<String, String> texts = new HashMap<>();

    /** Reads nothing for columns that the scan does not want. */
    PartitionValues(NodeFacts node, StorageFacts storage, TableEntry table, RowTable.Scan scan) {
        this.wantsText = scan.request().columns().contains("partition");
        this.wantsRange = !Collections.disjoint(scan.request().columns(), RANGE_COLUMNS);
        this.key = (wantsText || wantsRange) && table.kind().has(TableKind.Feature.PARTS)
                ? compile(node, storage, table)
                : null;
    }

    private static @Nullable Key compile(NodeFacts node, StorageFacts storage, TableEntry table) {
        Expression written = node.definition(table).map(TableDefinition::partitionKey).orElse(null);
        TableStorage parts = node.replica(table.uuid()).map(TableReplica::storage).orElse(null);
        if (written == null || parts == null) {
            return null;
        }
        TableLayout layout = parts.layout();
        try {
            CompiledExpressions text = CompiledExpressions.compile(
                    List.of(Expression.FunctionCall.of("toString", written)), List.of(StringType.STRING),
                    layout.schema(), storage.contexts());
            return new Key(parts.index(), text,
                    layout.columns()
                            .stream()
                            .filter(column -> text.requiredColumns().contains(column.name()))
                            .toList());
        } catch (UserException e) {
            LOG.debug("The partition key of {} does not compile; showing partition ids", table.name(), e);
            return null;
        }
    }

    /** As ClickHouse prints it. It is the id if no part of the table partition can be read on this node. */
    String text(String id) {
        if (id.equals(PartitionIds.ALL)) {
            return "tuple()";
        }
        Key known = key;
        return known == null || !wantsText ? id
                : texts.computeIfAbsent(id,
                        _ -> known.index()
                                .inPartition(id)
                                .stream()
                                .flatMap(part -> readText(known, part).stream())
                                .findFirst()
                                .orElse(id));
    }

    /** The caller holds the part. */
    String text(VisiblePart part) {
        String id = part.fact().tablePartition();
        if (key != null && wantsText && !texts.containsKey(id)) {
            readText(key, part).ifPresent(text -> texts.put(id, text));
        }
        return text(id);
    }

    private static Optional<String> readText(Key key, PartRecord part) {
        try (PartSnapshot held = key.index().snapshotOf(List.of(part.partId())).orElse(null)) {
            return held == null ? Optional.empty() : readText(key, held.parts().getFirst());
        }
    }

    private static Optional<String> readText(Key key, VisiblePart part) {
        try {
            return Allowance.leaving(_ -> 0, () -> {
                Block row = TableScan.readGranule(new ReadRequest(key.columns()), part, 0).slice(0, 1);
                StringColumn text = (StringColumn) Columns.full(key.text().apply(row).getFirst());
                return Optional.of(new String(text.bytes(), text.startAt(0), text.lengthAt(0), StandardCharsets.UTF_8));
            });
        } catch (CorruptionException e) {
            LOG.debug("Part {} is damaged and cannot tell its partition", part.name(), e);
            return Optional.empty();
        }
    }

    /** Of the key's only Date column; if it has none, of its only DateTime or DateTime64 column. The caller holds the part. */
    Range range(VisiblePart part) {
        try {
            return readRange(part);
        } catch (CorruptionException e) {
            LOG.debug("Part {} is damaged and cannot tell its dates", part.name(), e);
            return Range.NONE;
        }
    }

    private Range readRange(VisiblePart part) {
        if (key == null || !wantsRange) {
            return Range.NONE;
        }
        List<TableColumn> dates = key.columns().stream().filter(column -> column.type() == DateType.DATE).toList();
        List<TableColumn> chosen = !dates.isEmpty() ? dates
                : key.columns()
                        .stream()
                        .filter(column -> column.type() instanceof DateTimeType
                                || column.type() instanceof DateTime64Type)
                        .toList();
        ManifestColumn stored = chosen.size() == 1 ? part.manifest().column(chosen.getFirst().id()) : null;
        if (stored == null || stored.min() == null || stored.max() == null) {
            return Range.NONE;
        }
        long unit = stored.type() instanceof DateTime64Type time ? Integers.powerOfTen(time.precision()) : 1;
        long min = numbers(Columns.full(stored.min())).min().orElse(0) / unit;
        long max = numbers(Columns.full(stored.max())).max().orElse(0) / unit;
        return dates.isEmpty() ? new Range(0, 0, min, max) : new Range(min, max, 0, 0);
    }

    private static LongStream numbers(Column values) {
        return IntStream.range(0, values.rowCount()).mapToLong(row -> Cells.integer(values, row, false));
    }
}
