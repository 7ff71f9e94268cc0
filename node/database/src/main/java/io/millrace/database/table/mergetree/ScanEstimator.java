package io.millrace.database.table.mergetree;

import io.millrace.database.table.index.IndexPruner;
import io.millrace.sql.table.QueryContext;
import io.millrace.sql.table.ScanEstimate;
import io.millrace.sql.table.ScanRequest;
import io.millrace.storage.part.TableLayout;
import io.millrace.storage.table.GranulePruner;
import io.millrace.storage.table.PartSnapshot;
import io.millrace.storage.table.VisiblePart;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.TreeSet;

/** Counts what the indexes leave of a table, for EXPLAIN. It reads no rows. */
record ScanEstimator(MergeTreeSource table, PartSnapshot parts, QueryContext context) {
    ScanEstimate estimate(ScanRequest request) {
        KeySeek seek = KeySeek.of(table, request, context);
        return new ScanEstimate(amount(GranulePruner.NONE),
                request.isFinal() ? List.of(finalStage(request, seek)) : stages(request, seek));
    }

    private List<ScanEstimate.Stage> stages(ScanRequest request, KeySeek seek) {
        TableLayout layout = table.meaning().layout();
        GranulePruner byRanges = MergeTreeSource.pruner(request, layout, KeySeek.NONE, _ -> true);
        GranulePruner byKeys = MergeTreeSource.pruner(request, layout, seek, _ -> true);
        IndexPruner byIndexes = new IndexPruner(byKeys, layout, request, context, _ -> true);
        List<ScanEstimate.Stage> stages = new ArrayList<>();
        request.predicate().ifPresent(predicate -> stages.add(stage("Min-Max", predicate.columns(), byRanges)));
        if (!amount(byKeys).equals(amount(byRanges))) {
            stages.add(stage("PrimaryKey", seek.columnNames(), byKeys));
        }
        if (!byIndexes.usedNames().isEmpty()) {
            stages.add(stage("Skip", byIndexes.usedNames(), byIndexes));
        }
        return stages;
    }

    private ScanEstimate.Stage stage(String kind, Collection<String> names, GranulePruner pruner) {
        return new ScanEstimate.Stage(kind + " (" + String.join(", ", new TreeSet<>(names)) + ")", amount(pruner));
    }

    private ScanEstimate.Stage finalStage(ScanRequest request, KeySeek seek) {
        return new ScanEstimate.Stage("Final", FinalScan.groups(table, parts, request, seek, context)
                .stream()
                .flatMap(group -> group.parts().stream())
                .map(selection -> amount(selection.part(), selection.granules()))
                .reduce(ScanEstimate.Amount.NONE, ScanEstimate.Amount::plus));
    }

    private ScanEstimate.Amount amount(GranulePruner pruner) {
        return pruner.parts(parts)
                .stream()
                .map(part -> amount(part, pruner.granules(part)))
                .reduce(ScanEstimate.Amount.NONE, ScanEstimate.Amount::plus);
    }

    private ScanEstimate.Amount amount(VisiblePart part, int[] granules) {
        context.allowance().nextBatch();
        return new ScanEstimate.Amount(Math.min(1, granules.length), granules.length, part.rowCount(granules));
    }
}
