package io.millrace.database.table.mergetree;

import io.millrace.coordination.log.PartId;
import io.millrace.database.table.definition.SmallRows;
import io.millrace.database.table.projection.CompiledProjection;
import io.millrace.sql.table.BlockStream;
import io.millrace.sql.table.Granules;
import io.millrace.sql.table.QueryContext;
import io.millrace.sql.table.ScanEstimate;
import io.millrace.sql.table.ScanPredicate;
import io.millrace.sql.table.ScanRequest;
import io.millrace.sql.table.TableDefinition;
import io.millrace.sql.table.TableProjection;
import io.millrace.sql.table.TableSource;
import io.millrace.storage.cold.ColdFile;
import io.millrace.storage.part.ChunkDecoder;
import io.millrace.storage.part.ProjectionRows;
import io.millrace.storage.table.PartSnapshot;
import io.millrace.storage.table.VisiblePart;
import io.millrace.values.allowance.Allowance;
import io.millrace.values.column.Column;
import io.millrace.values.type.Block;
import io.millrace.values.type.Field;
import io.millrace.values.type.Schema;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** One projection of a table as queries see it. Any thread. */
record ProjectedParts(MergeTreeSource table, CompiledProjection projection) implements TableProjection {

    @Override
    public String name() {
        return projection.name();
    }

    @Override
    public boolean isAggregating() {
        return projection.isAggregating();
    }

    @Override
    public Schema schema() {
        return projection.namedSchema();
    }

    @Override
    public List<String> conditions() {
        return projection.conditions();
    }

    private Field stored(String column) {
        return projection.schema().field(schema().indexOf(column));
    }

    @Override
    public Split split(ScanRequest replaced, List<String> columns, QueryContext context) {
        try (PartSnapshot all = FillGate.snapshot(table, replaced, context)) {
            PendingDeletes deletes = new PendingDeletes(table, all, context);
            List<Field> needed = columns.stream().map(this::stored).toList();
            Map<PartId, ProjectionRows> found = new LinkedHashMap<>();
            Set<PartId> others = new HashSet<>();
            for (VisiblePart part : MergeTreeSource
                    .pruner(deletes.adjust(replaced), table.meaning().layout(), KeySeek.NONE, _ -> true)
                    .parts(all)) {
                context.checkRunning();
                part.readProjection(projection)
                        .filter(rows -> rows.has(needed) && !deletes.changes(part))
                        .ifPresentOrElse(rows -> found.put(part.partId(), rows), () -> others.add(part.partId()));
            }
            return new Halves(this, replaced, List.copyOf(found.values()),
                    all.only(part -> found.containsKey(part.partId())),
                    all.only(part -> others.contains(part.partId())), !all.parts().isEmpty());
        }
    }

    /** Takes ownership of the granules. */
    private static BlockStream blocksOf(Schema schema, Granules granules, QueryContext context) {
        Iterator<Integer> rest = IntStream.range(0, granules.count()).iterator();
        Supplier<@Nullable Block> blocks = () -> {
            context.checkRunning();
            if (!rest.hasNext()) {
                return null;
            }
            int granule = rest.next();
            granules.expect(granule, () -> IntStream.range(0, schema.size()));
            List<Column> columns = IntStream.range(0, schema.size()).mapToObj(c -> granules.read(granule, c)).toList();
            Block block = new Block(schema, columns, granules.rowCount(granule));
            context.addRead(block.rowCount(), block.sizeBytes());
            return block;
        };
        return BlockStream.of(schema, blocks, granules::close);
    }

    /** It is its own source of projected rows. */
    private record Halves(ProjectedParts of, ScanRequest replaced, List<ProjectionRows> found, PartSnapshot with,
            PartSnapshot without, boolean hasParts) implements Split, TableSource {

        @Override
        public TableSource projected() {
            return this;
        }

        @Override
        public Optional<TableSource> rest() {
            return without.parts().isEmpty() ? Optional.empty() : Optional.of(of.table.limitedTo(without));
        }

        @Override
        public TableDefinition definition() {
            TableDefinition table = of.table.definition();
            return TableDefinition.plain(table.database(), table.name(), table.engine(), of.schema().fields());
        }

        @Override
        public Optional<ScanEstimate> estimate(ScanRequest request, QueryContext context) {
            if (found.isEmpty()) {
                return Optional.empty();
            }
            ScanEstimate.Amount all = found.stream()
                    .map(rows -> new ScanEstimate.Amount(1, rows.manifest().granuleCount(), rows.manifest().rowCount()))
                    .reduce(ScanEstimate.Amount.NONE, ScanEstimate.Amount::plus);
            return Optional.of(new ScanEstimate(all,
                    List.of(new ScanEstimate.Stage("Min-Max", amount(chosen(request.predicate()))))));
        }

        private static ScanEstimate.Amount amount(List<ProjectionGranules.Place> places) {
            return new ScanEstimate.Amount(places.stream().map(ProjectionGranules.Place::rows).distinct().count(),
                    places.size(), places.stream().mapToLong(ProjectionGranules.Place::rowCount).sum());
        }

        private List<ProjectionGranules.Place> chosen(Optional<ScanPredicate> predicate) {
            List<ProjectionGranules.Place> places = new ArrayList<>();
            ChunkDecoder decoder = new ChunkDecoder();
            for (ProjectionRows rows : found) {
                Allowance.checkCurrent();
                int count = rows.manifest().granuleCount();
                predicate.filter(_ -> count > 0)
                        .map(each -> each.mayMatch(ranges(rows, each.columns(), decoder), count).stream())
                        .orElseGet(() -> IntStream.range(0, count))
                        .forEach(granule -> places.add(new ProjectionGranules.Place(rows, granule)));
            }
            return places;
        }

        private Map<String, ScanPredicate.Ranges> ranges(ProjectionRows rows, Set<String> columns,
                ChunkDecoder decoder) {
            Map<String, ScanPredicate.Ranges> ranges = new HashMap<>();
            for (String name : columns) {
                Field column = of.stored(name);
                if (rows.has(List.of(column))) {
                    rows.readBounds(column, false, decoder)
                            .ifPresent(least -> ranges.put(name,
                                    new ScanPredicate.Ranges(least,
                                            rows.readBounds(column, true, decoder).orElseThrow())));
                }
            }
            return ranges;
        }

        /** They stay readable after this is closed. */
        @Override
        public Optional<Granules> granules(ScanRequest request, QueryContext context) {
            List<VisiblePart> all = Stream.concat(with.parts().stream(), without.parts().stream()).toList();
            ScanGuards guards = new ScanGuards(of.table, context);
            guards.requireKeys(replaced, hasParts);
            guards.checkPartitions(all, MergeTreeSource.pruner(replaced, of.table.meaning().layout(),
                    KeySeek.of(of.table, replaced, context), _ -> true));
            List<Field> columns = request.columns().stream().map(of::stored).toList();
            List<ProjectionGranules.Place> places = chosen(request.predicate());
            if (!found.isEmpty()) {
                context.usage().addProjection(of.table.definition().fullName() + "." + of.name());
            }
            Map<ProjectionRows, ColdFile> cold = new HashMap<>();
            for (int part = 0; part < found.size(); part++) {
                ProjectionRows rows = found.get(part);
                with.parts().get(part).stored().cold().ifPresent(file -> cold.put(rows, file));
            }
            return Optional.of(new ProjectionGranules(with.share(), columns, places, cold));
        }

        @Override
        public BlockStream scan(ScanRequest request, QueryContext context) {
            Schema schema = SmallRows.schema(of.schema(), request.columns());
            return blocksOf(schema, granules(request, context).orElseThrow(), context);
        }

        @Override
        public void close() {
            try (with) {
                without.close();
            }
        }
    }
}
