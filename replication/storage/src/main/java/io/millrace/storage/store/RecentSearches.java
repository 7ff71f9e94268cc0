package io.millrace.storage.store;

import java.util.List;
import java.util.function.IntPredicate;
import java.util.stream.Stream;

/**
 * What the last few searches for an integer found in the granules of one part. A part never changes, and the panels of a dashboard ask
 * for the same value again and again. Immutable but for the answers, which threads that race set alike.
 */
final class RecentSearches {
    static final RecentSearches NONE = new RecentSearches(List.of());

    private static final int MOST = 4;
    private static final byte UNKNOWN = 0;
    private static final byte ABSENT = 1;
    private static final byte POSSIBLE = 2;

    @SuppressWarnings("ArrayRecordComponent") // never compared
    private record Search(int columnId, long value, byte[] answers) {
        boolean isFor(int wantedId, long wanted) {
            return columnId == wantedId && value == wanted;
        }
    }

    /** The latest first. */
    private final List<Search> searches;

    private RecentSearches(List<Search> searches) {
        this.searches = searches;
    }

    /** With this search as the latest, which keeps its answers if it was there. */
    RecentSearches with(int columnId, long value, int granuleCount) {
        Search latest = searches.stream()
                .filter(search -> search.isFor(columnId, value))
                .findFirst()
                .orElseGet(() -> new Search(columnId, value, new byte[granuleCount]));
        return new RecentSearches(Stream
                .concat(Stream.of(latest), searches.stream().filter(search -> !search.isFor(columnId, value)))
                .limit(MOST)
                .toList());
    }

    /** Asks {@code mayContain} only about granules for which the latest search has no answer. */
    IntPredicate remembering(IntPredicate mayContain) {
        byte[] answers = searches.getFirst().answers();
        return granule -> {
            byte answer = answers[granule];
            if (answer == UNKNOWN) {
                answer = mayContain.test(granule) ? POSSIBLE : ABSENT;
                answers[granule] = answer;
            }
            return answer == POSSIBLE;
        };
    }
}
