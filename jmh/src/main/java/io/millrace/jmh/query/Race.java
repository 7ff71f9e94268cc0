package io.millrace.jmh.query;

import java.io.IOException;

/** The times of one query in two servers, or of two forms of a query. They run in turn, so that a busy moment slows both. */
record Race(double firstMs, double bestMs, double otherBestMs, TimedAnswer answer, TimedAnswer otherAnswer) {
    /** Added to both times in {@link #paddedRatio}, as ClickBench does: users do not notice smaller differences. */
    private static final double PADDING_MS = 10;

    static Race of(Server server, String query, Server other, String otherQuery, int rounds)
            throws IOException, InterruptedException {
        TimedAnswer first = server.ask(query);
        TimedAnswer otherFirst = other.ask(otherQuery);
        double bestMs = first.elapsedMs();
        double otherBestMs = otherFirst.elapsedMs();
        for (int round = 1; round < rounds; round++) {
            bestMs = Math.min(bestMs, server.ask(query).elapsedMs());
            otherBestMs = Math.min(otherBestMs, other.ask(otherQuery).elapsedMs());
        }
        return new Race(first.elapsedMs(), bestMs, otherBestMs, first, otherFirst);
    }

    double ratio() {
        return bestMs / otherBestMs;
    }

    double paddedRatio() {
        return (bestMs + PADDING_MS) / (otherBestMs + PADDING_MS);
    }
}
