package io.millrace.sql.analysis.scope;

import io.millrace.sql.expression.Bound;
import io.millrace.sql.expression.Parts;
import io.millrace.sql.table.TextIndexDefinition;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Traces values back through subqueries, views and unions to the tables that have them, to find their text indexes. One for each query. */
public final class SlotOrigins {

    private final Map<Bound, Supplier<List<Bound>>> copies = new HashMap<>();
    private final Map<Bound, Function<Bound, Optional<TextIndexDefinition>>> scans = new HashMap<>();

    /** @param sources what the slot holds, for each branch that gives it rows; always over older slots */
    public void noteCopy(Bound.Slot slot, Supplier<List<Bound>> sources) {
        copies.put(slot, sources);
    }

    /** @param indexOn finds the index on an expression over the columns of the slot's table */
    public void noteColumn(Bound.Slot slot, Function<Bound, Optional<TextIndexDefinition>> indexOn) {
        scans.put(slot, indexOn);
    }

    /** The text index on a value in each table that it comes from; empty for a table that has none, and for a constant. */
    public Stream<Optional<TextIndexDefinition>> indexesOn(Bound value) {
        Set<Bound.Slot> slots = Parts.slotsOf(List.of(value));
        Map<Bound, List<Bound>> sources = new LinkedHashMap<>();
        slots.stream()
                .filter(copies::containsKey)
                .forEach(slot -> sources.put(slot, Objects.requireNonNull(copies.get(slot)).get()));
        if (sources.isEmpty()) {
            return Stream.of(slots.stream().findFirst().map(scans::get).flatMap(indexOn -> indexOn.apply(value)));
        }
        int branchCount = sources.values().iterator().next().size();
        sources.values().removeIf(branches -> branches.size() != branchCount);
        return IntStream.range(0, branchCount)
                .boxed()
                .flatMap(branch -> indexesOn(
                        value.replace(part -> sources.containsKey(part) ? sources.get(part).get(branch) : null)));
    }
}
