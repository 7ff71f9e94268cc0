package io.millrace.database.table.mergetree;

import io.millrace.database.table.definition.StoredCast;
import io.millrace.database.table.index.IndexPruner;
import io.millrace.database.table.mergetree.variant.KeyRule;
import io.millrace.sql.syntax.Expression;
import io.millrace.sql.table.QueryContext;
import io.millrace.sql.table.ScanPredicate;
import io.millrace.sql.table.ScanRequest;
import io.millrace.storage.part.PartManifest;
import io.millrace.storage.part.RowOrder;
import io.millrace.storage.part.SortKey;
import io.millrace.storage.part.TableLayout;
import io.millrace.storage.table.GranulePruner;
import io.millrace.storage.table.PartSnapshot;
import io.millrace.storage.table.VisiblePart;
import io.millrace.values.column.Column;
import io.millrace.values.column.ColumnBuilder;
import io.millrace.values.type.ColumnShapes;
import io.millrace.values.type.TypeTraits;
import io.millrace.values.type.number.NumberRules;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/** Chooses the granules that FINAL reads, and groups the parts that may share a key. Pure. */
final class FinalPlan {
    /** Granules of one part, in order; at least one. */
    @SuppressWarnings("ArrayRecordComponent") // never compared
    record Selection(VisiblePart part, int[] granules) {}

    /** Parts whose key ranges overlap, in the order of the table. */
    record Group(List<Selection> parts) {
        /** Whether a merge has applied the rule to all of these rows. */
        boolean isMerged() {
            return parts.size() == 1 && parts.getFirst().part().manifest().level() > 0;
        }
    }

    private final MergeTreeDefinition table;
    private final GranulePruner byKey;
    private final GranulePruner byKeptValues;
    private final GranulePruner byAll;

    FinalPlan(MergeTreeDefinition table, KeyRule rule, ScanRequest request, KeySeek seek, QueryContext context) {
        this.table = table;
        TableLayout layout = table.layout();
        Set<String> judged = request.predicate().map(ScanPredicate::columns).orElse(Set.of());
        // Where the ranges of the same columns decide, they are searched only once.
        Map<List<String>, GranulePruner> byRanges = new HashMap<>();
        Function<Predicate<String>, GranulePruner> pruner = isUsable -> withIndexes(
                byRanges.computeIfAbsent(judged.stream().filter(isUsable).toList(),
                        _ -> MergeTreeSource.pruner(request, layout, seek, isUsable)),
                request, layout, context, isUsable);
        // A row that fails the filter may replace one that passes it. Only the key is the same in both.
        this.byKey = pruner.apply(name -> table.sortingKey().contains(Expression.Identifier.of(name)));
        this.byKeptValues = pruner.apply(name -> !rule.computes(name));
        this.byAll = pruner.apply(name -> true);
    }

    /** Indexes of float keys are not used: 0.0 and -0.0 are one key, but an expression can tell them apart. */
    private static GranulePruner withIndexes(GranulePruner first, ScanRequest request, TableLayout layout,
            QueryContext context, Predicate<String> isUsable) {
        return new IndexPruner(first, layout, request, context,
                column -> isUsable.test(column.name()) && !(layout.sortingKey().contains(column.name())
                        && TypeTraits.contains(column.type(), NumberRules::isFloating)));
    }

    List<Group> groups(PartSnapshot snapshot, boolean isByPartition) {
        List<VisiblePart> parts = byKey.parts(snapshot);
        if (isByPartition) {
            // No row replaces one of another table partition, so those without a match need not be looked at.
            Set<String> wanted = byKeptValues.parts(snapshot)
                    .stream()
                    .map(part -> part.fact().tablePartition())
                    .collect(Collectors.toSet());
            parts = parts.stream().filter(part -> wanted.contains(part.fact().tablePartition())).toList();
        }
        Map<String, List<Selection>> partitions = new LinkedHashMap<>();
        for (VisiblePart part : parts) {
            int[] granules = byKey.granules(part);
            if (granules.length > 0) {
                partitions.computeIfAbsent(isByPartition ? part.fact().tablePartition() : "", _ -> new ArrayList<>())
                        .add(new Selection(part, granules));
            }
        }
        return partitions.values()
                .stream()
                .flatMap(each -> overlapping(each).stream())
                .flatMap(group -> prune(group).stream())
                .toList();
    }

    static long rowCount(List<Group> groups) {
        return groups.stream()
                .flatMap(group -> group.parts().stream())
                .mapToLong(each -> each.part().rowCount(each.granules()))
                .sum();
    }

    private Optional<Group> prune(Group group) {
        if (group.isMerged()) {
            return prune(group.parts().getFirst(), byAll).map(kept -> new Group(List.of(kept)));
        }
        boolean mayMatch = group.parts().stream().anyMatch(part -> prune(part, byKeptValues).isPresent());
        return mayMatch ? Optional.of(group) : Optional.empty();
    }

    private static Optional<Selection> prune(Selection selection, GranulePruner pruner) {
        int[] kept = Arrays.stream(selection.granules())
                .filter(granule -> pruner.mayMatch(selection.part(), granule))
                .toArray();
        return kept.length == 0 ? Optional.empty() : Optional.of(new Selection(selection.part(), kept));
    }

    /** Walks over the sorted bounds. The sort is stable and lower bounds come first, so ranges that only touch overlap too. */
    private List<Group> overlapping(List<Selection> parts) {
        int count = parts.size();
        int[] order = Objects.requireNonNullElseGet(RowOrder.sort(bounds(parts), 2 * count),
                () -> ColumnShapes.sequence(2 * count));
        List<Group> groups = new ArrayList<>();
        List<Integer> members = new ArrayList<>();
        int open = 0;
        for (int bound : order) {
            if (bound < count) {
                members.add(bound);
                open++;
            } else if (--open == 0) {
                groups.add(new Group(members.stream().sorted().map(parts::get).toList()));
                members.clear();
            }
        }
        return groups;
    }

    /** The lower bound of each part's keys, then the upper bound of each. */
    private SortKey bounds(List<Selection> parts) {
        PartManifest first = parts.getFirst().part().manifest();
        List<Column> columns = new ArrayList<>();
        int count = parts.stream().mapToInt(each -> markedKeys(table, each.part().manifest())).min().orElseThrow();
        for (int i = 0; i < count; i++) {
            ColumnBuilder bounds = first.keyTypes().get(i).newBuilder(2 * parts.size());
            for (Selection each : parts) {
                bounds.appendFrom(each.part().manifest().marks().get(i), each.granules()[0]);
            }
            for (Selection each : parts) {
                bounds.appendFrom(each.part().manifest().marks().get(i),
                        each.granules()[each.granules().length - 1] + 1);
            }
            columns.add(bounds.build());
        }
        return new SortKey(first.keyNames().subList(0, count), first.keyTypes().subList(0, count), columns,
                table.descending().subList(0, count));
    }

    /** How many elements of the sorting key the part has marks for. It may be older than a MODIFY ORDER BY. */
    static int markedKeys(MergeTreeDefinition table, PartManifest part) {
        List<String> key = table.layout().sortingKey();
        if (part.keyNames().size() == key.size()) {
            return key.size();
        }
        int common = Arrays.mismatch(part.keyNames().toArray(), key.toArray());
        if (common < key.size() && part.keyNames().size() > key.size()) {
            throw StoredCast.outdated(part.tableId().toString(), "the sorting key");
        }
        return common;
    }
}
