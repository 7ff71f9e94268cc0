package io.millrace.sql.operator;

import io.millrace.sql.expression.Bound;
import io.millrace.sql.expression.Layout;
import io.millrace.sql.settings.QuerySettings;
import io.millrace.sql.table.Granules;
import io.millrace.sql.table.KnownOutcomes;
import io.millrace.sql.table.QueryContext;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Tells that no row of a granule passes the first filter of a scan, without decoding the granule: from what earlier scans have found, or
 * by a search of the stored bytes. For any thread.
 *
 * @param whole of the filter
 */
record GranuleSkips(Granules granules, KnownOutcomes whole, List<Search> searches) {
    /** It has outcomes of its own, which also serve a filter whose other terms change, such as a range of times. */
    record Search(SoughtInteger sought, KnownOutcomes outcomes) {}

    /** For one, naming a condition takes about as long as trying it. */
    private static final int MANY_GRANULES = 2;

    static GranuleSkips none(Granules granules) {
        return new GranuleSkips(granules, KnownOutcomes.NONE, List.of());
    }

    /** @param condition over the scan's own rows */
    static GranuleSkips of(Bound condition, Layout scanned, Granules granules, QueryContext context) {
        boolean remembers = granules.count() >= MANY_GRANULES
                && context.settings().get(QuerySettings.USE_QUERY_CONDITION_CACHE);
        List<Search> searches = new ArrayList<>();
        for (SoughtInteger sought : SoughtInteger.in(condition, scanned)) {
            searches.add(new Search(sought,
                    remembers ? granules.outcomesOf("has " + sought.value(), List.of(sought.column()))
                            : KnownOutcomes.NONE));
        }
        Optional<ConditionKey> key = remembers ? ConditionKey.of(condition, scanned, context) : Optional.empty();
        return new GranuleSkips(granules,
                key.map(named -> granules.outcomesOf(named.text(), named.columns())).orElse(KnownOutcomes.NONE),
                searches);
    }

    boolean skips(int granule) {
        if (whole.hasNoRow(granule) || whole.hasRow(granule)) {
            return whole.hasNoRow(granule);
        }
        for (Search search : searches) {
            KnownOutcomes known = search.outcomes();
            if (!known.hasNoRow(granule) && !known.hasRow(granule)) {
                boolean mayHave = granules.mayContain(granule, search.sought().column(), search.sought().value());
                known.note(granule, mayHave);
                if (!mayHave) {
                    return true;
                }
            } else if (known.hasNoRow(granule)) {
                return true;
            }
        }
        return false;
    }
}
