package io.millrace.folders.plan;

import io.millrace.folders.applied.Applied;
import io.millrace.folders.definition.Definition;
import io.millrace.folders.definition.ObjectName;
import io.millrace.folders.file.Mistake;
import io.millrace.folders.file.Place;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * The way from a catalog to the files of a folder. With a mistake it has no steps.
 *
 * @param during what must be stored before the first step
 * @param after what must be stored when no step is left
 * @param gone the objects of which nothing is to be stored then
 */
public record Plan(List<Mistake> mistakes, List<Remark> remarks, List<Planned> steps, Map<ObjectName, Applied> during,
        Map<ObjectName, Applied> after, Set<ObjectName> gone) {

    /**
     * @param before the step's object as the step expects to find it
     * @param settles what the object no longer owes after the step
     */
    public record Planned(Step step, Optional<Definition> before, Set<Applied.Flag> settles) {}

    public Plan {
        mistakes = mistakes.stream()
                .sorted(Comparator.comparing(Mistake::place,
                        Comparator.comparing(Place::path)
                                .thenComparingInt(Place::line)
                                .thenComparingInt(Place::column)))
                .toList();
        remarks = List.copyOf(remarks);
        steps = List.copyOf(steps);
        during = Map.copyOf(during);
        after = Map.copyOf(after);
        gone = Set.copyOf(gone);
    }

    static Plan withoutSteps(List<Mistake> mistakes, List<Remark> remarks) {
        return new Plan(mistakes, remarks, List.of(), Map.of(), Map.of(), Set.of());
    }

    public boolean mayRun() {
        return mistakes.isEmpty() && remarks.stream()
                .noneMatch(remark -> remark.kind() == Remark.Kind.STOP || remark.kind() == Remark.Kind.JOB);
    }
}
