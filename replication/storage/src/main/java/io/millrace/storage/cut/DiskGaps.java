package io.millrace.storage.cut;

import io.millrace.coordination.log.PartFact;
import io.millrace.storage.table.TableStorage;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/** What a replica's disk lacks of the rows that its log names. */
public final class DiskGaps {
    private static final int MOST_NAMED = 10;

    private DiskGaps() {}

    /** For people. Ask before taking the snapshot, since parts may still arrive. */
    public static List<String> of(TableStorage table, Predicate<PartFact> which) {
        List<String> missing = table.partSet()
                .stream()
                .filter(part -> !part.state().hasBytes() && which.test(part.fact())
                        && table.index().wholeCover(part.partId()).isEmpty())
                .map(part -> part.fact().name())
                .toList();
        List<String> gaps = new ArrayList<>();
        listed(missing).ifPresent(
                names -> gaps.add("This node lacks rows of the parts " + names + ". Another replica may have them"));
        if (table.swap().isPending()) {
            gaps.add("All rows of the table were being replaced, and this node does not have all new ones");
        }
        return gaps;
    }

    /** The first few, joined for a message. Empty for none. */
    static Optional<String> listed(List<String> all) {
        return all.isEmpty() ? Optional.empty()
                : Optional.of(String.join(", ", all.subList(0, Math.min(MOST_NAMED, all.size())))
                        + (all.size() > MOST_NAMED ? " and " + (all.size() - MOST_NAMED) + " more" : ""));
    }
}
