package io.millrace.lake.api;

import io.millrace.coordination.time.Deadline;
import io.millrace.coordination.time.Ticker;
import java.net.URI;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** The OAuth2 token of one table, which outlives its connections. Any thread. */
public final class CatalogToken {
    private static final Duration MOST_MARGIN = Duration.ofMinutes(1);

    private record Kept(URI catalog, CatalogLogin.Client client, String token, Deadline renewal) {}

    private final Ticker ticker;
    private volatile @Nullable Kept kept;

    public CatalogToken(Ticker ticker) {
        this.ticker = ticker;
    }

    /** Empty if it was given out for another login or catalog, or expires soon. */
    public Optional<String> find(URI catalog, CatalogLogin.Client client) {
        return Optional.ofNullable(kept)
                .filter(last -> last.catalog().equals(catalog) && last.client().equals(client)
                        && !last.renewal().isPassed())
                .map(Kept::token);
    }

    public void keep(URI catalog, CatalogLogin.Client client, String token, Duration lifetime) {
        Duration margin = Collections.min(List.of(MOST_MARGIN, lifetime.dividedBy(5)));
        kept = new Kept(catalog, client, token, Deadline.after(ticker, lifetime.minus(margin)));
    }
}
