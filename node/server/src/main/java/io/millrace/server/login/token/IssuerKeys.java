package io.millrace.server.login.token;

import com.nimbusds.jose.jwk.JWK;
import com.nimbusds.jose.jwk.JWKSelector;
import com.nimbusds.jose.jwk.JWKSet;
import com.nimbusds.jose.util.JSONObjectUtils;
import io.millrace.server.config.OidcSection;
import java.io.IOException;
import java.net.URI;
import java.text.ParseException;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The public keys of one issuer. They are read again when they are old, or when a token names an unknown one. One caller reads them; others
 * wait for it only if they have no key. Thread-safe.
 */
final class IssuerKeys {
    private static final Logger LOG = LoggerFactory.getLogger(IssuerKeys.class);
    /** For this long, a key that the issuer has withdrawn may still be trusted. */
    static final Duration FRESH = Duration.ofMinutes(5);
    /** The same while the issuer does not answer. */
    static final Duration USABLE = Duration.ofHours(1);
    /** The minimum time between two readings, since anybody can name unknown keys. */
    static final Duration PAUSE = Duration.ofSeconds(1);
    private static final Duration PAUSE_AFTER_FAILURE = Duration.ofSeconds(10);

    private final Source source;
    private final IssuerPages pages;
    private final InstantSource clock;
    private final AtomicReference<@Nullable CompletableFuture<Known>> reading = new AtomicReference<>();
    private volatile Known known = new Known(new JWKSet(), Instant.EPOCH, Instant.EPOCH, false);

    /** @param keys empty if the issuer's discovery document says where they are */
    private record Source(String issuer, Optional<URI> keys) {}

    private record Known(JWKSet keys, Instant readAt, Instant triedAt, boolean hasFailed) {}

    IssuerKeys(OidcSection section, IssuerPages pages, InstantSource clock) {
        this.source = new Source(section.issuer(), section.keys());
        this.pages = pages;
        this.clock = clock;
    }

    boolean isFor(OidcSection section) {
        return source.equals(new Source(section.issuer(), section.keys()));
    }

    /** Whether the last reading has failed. */
    boolean isFailing() {
        return known.hasFailed();
    }

    List<JWK> select(JWKSelector selector) {
        Known before = known;
        List<JWK> keys = usable(before, selector);
        Instant now = clock.instant();
        if ((!keys.isEmpty() && isWithin(FRESH, before.readAt(), now))
                || isWithin(before.hasFailed() ? PAUSE_AFTER_FAILURE : PAUSE, before.triedAt(), now)) {
            return keys;
        }
        CompletableFuture<Known> mine = new CompletableFuture<>();
        CompletableFuture<Known> other = reading.compareAndExchange(null, mine);
        if (other != null) {
            return keys.isEmpty() ? usable(other.join(), selector) : keys;
        }
        try {
            if (known.equals(before)) { // or else another has just read them
                known = read(before);
            }
        } finally {
            reading.set(null);
            mine.complete(known);
        }
        return usable(known, selector);
    }

    /** False also if the clock was set back since. */
    private static boolean isWithin(Duration span, Instant since, Instant now) {
        return !now.isBefore(since) && now.isBefore(since.plus(span));
    }

    private List<JWK> usable(Known of, JWKSelector selector) {
        return clock.instant().isBefore(of.readAt().plus(USABLE)) ? selector.select(of.keys()) : List.of();
    }

    private Known read(Known before) {
        try {
            URI address = source.keys().isPresent() ? source.keys().get()
                    : IssuerDocument.address(source.issuer(), pages, "jwks_uri");
            JWKSet keys = readableKeys(pages.read(address));
            return new Known(keys, clock.instant(), clock.instant(), false);
        } catch (IOException | ParseException | RuntimeException e) { // Nimbus throws RuntimeException for some malformed input
            LOG.warn("The keys of the issuer {} cannot be read, so tokens with new keys are refused: {}",
                    source.issuer(), e.toString());
            return new Known(before.keys(), before.readAt(), clock.instant(), true);
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
            return before;
        }
    }

    /** RFC 7517, section 5: a key that is not understood is left out. Nimbus would refuse the whole set. */
    private static JWKSet readableKeys(String json) throws IOException, ParseException {
        Map<String, Object>[] listed = JSONObjectUtils.getJSONObjectArray(IssuerDocument.parse(json), "keys");
        if (listed == null) {
            throw new IOException("its answer has no list of keys");
        }
        List<JWK> keys = new ArrayList<>();
        ParseException unreadable = null;
        for (Map<String, Object> key : listed) {
            try {
                keys.add(JWK.parse(key));
            } catch (ParseException e) {
                LOG.debug("The issuer's key {} is left out: {}", key.get("kid"), e.getMessage());
                unreadable = e;
            }
        }
        if (keys.isEmpty() && unreadable != null) {
            throw unreadable;
        }
        return new JWKSet(keys);
    }
}
