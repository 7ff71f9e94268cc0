package io.millrace.clustertests.cold;

import io.millrace.clustertests.series.SeriesCell;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/** All cells on cold parts and Iceberg tables. Pure. */
final class ColdCells {
    private ColdCells() {}

    static List<SeriesCell<ColdRig>> all() {
        return Stream.of(StoreCells.all(), LakeCells.all(), TierCells.all()).flatMap(List::stream).toList();
    }

    /** The chosen steps, where the last one of each cell ends with a thorough comparison. */
    static List<SeriesCell<ColdRig>> among(String only) {
        List<SeriesCell<ColdRig>> steps = new ArrayList<>(SeriesCell.among(all(), only));
        for (int i = 0; i < steps.size(); i++) {
            SeriesCell<ColdRig> step = steps.get(i);
            if (i + 1 == steps.size() || !steps.get(i + 1).plan().equals(step.plan())) {
                steps.set(i, new SeriesCell<>(step.name(), step.what(), rig -> {
                    step.fault().fire(rig);
                    rig.compareThoroughlyNext();
                }));
            }
        }
        return steps;
    }
}
