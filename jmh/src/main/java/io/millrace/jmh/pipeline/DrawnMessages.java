package io.millrace.jmh.pipeline;

import io.millrace.deploy.events.EventSource;
import java.math.BigDecimal;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.SplittableRandom;
import java.util.UUID;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;

/** The messages of the pipelines. Each depends only on its index, and they are two milliseconds apart. Thread-safe. */
enum DrawnMessages implements EventSource {
    /** Product analytics, with a nested context and free properties. */
    EVENTS {
        @Override
        JsonMessage draw(Instant time, RandomGenerator random) {
            return new JsonMessage().with("messageId", uuid(random))
                    .with("type", "track")
                    .with("event", "event " + skewed(random, 60))
                    .with("userId", random.nextInt(10) < 4 ? JsonMessage.NULL : "u" + skewed(random, 200_000))
                    .with("anonymousId", uuid(random))
                    .with("timestamp", ISO_TIME.format(time))
                    .with("team", skewed(random, 300))
                    .with("context", context(random))
                    .with("properties", properties(random));
        }
    },
    /** Log records in the shape of OpenTelemetry's. */
    LOGS {
        @Override
        JsonMessage draw(Instant time, RandomGenerator random) {
            int service = skewed(random, 40);
            int pod = random.nextInt(20);
            StringBuilder body = new StringBuilder();
            for (int word = random.nextInt(4, 24); word > 0; word--) {
                body.append(oneOf(random, WORDS)).append(' ');
            }
            JsonMessage attributes = new JsonMessage();
            random.ints(0, 12)
                    .distinct()
                    .limit(random.nextInt(7))
                    .forEach(key -> attributes.with("attr." + key, Integer.toString(skewed(random, 10_000))));
            return new JsonMessage().with("Timestamp", PLAIN_TIME.format(time))
                    .with("TraceId", HEX.toHexDigits(random.nextLong()) + HEX.toHexDigits(random.nextLong()))
                    .with("SeverityText", oneOf(random, List.of("INFO", "INFO", "INFO", "DEBUG", "WARN", "ERROR")))
                    .with("ServiceName", "svc-" + service)
                    .with("Body", body + "id=" + random.nextLong(1L << 32))
                    .with("ResourceAttributes", new JsonMessage().with("host.name", "h" + service + "-" + pod % 8)
                            .with("k8s.namespace", "ns" + service % 5)
                            .with("k8s.pod", "svc-" + service + "-" + HEX.toHexDigits(pod).substring(3))
                            .with("version", "1.4." + service % 3))
                    .with("LogAttributes", attributes);
        }
    },
    METRICS {
        @Override
        JsonMessage draw(Instant time, RandomGenerator random) {
            int host = random.nextInt(500);
            JsonMessage tags = new JsonMessage().with("dc", List.of("a", "b", "c").get(host % 3));
            if (random.nextInt(10) > 0) {
                tags.with("tier", oneOf(random, List.of("web", "db", "cache", "büro")));
            }
            return new JsonMessage().with("ts", time.getEpochSecond())
                    .with("name", "metric." + random.nextInt(100))
                    .with("host", "h" + host)
                    .with("value", -20 * StrictMath.log(1 - random.nextDouble()))
                    .with("tags", tags);
        }
    },
    /** Orders of one to five items. A few items are of products that the table lacks. */
    ORDERS {
        @Override
        JsonMessage draw(Instant time, RandomGenerator random) {
            List<JsonMessage> items = Stream
                    .generate(() -> new JsonMessage().with("sku", "S" + skewed(random, 550_000))
                            .with("qty", random.nextInt(1, 5))
                            .with("price", random.nextInt(100) + "." + random.nextInt(10) + random.nextInt(10)))
                    .limit(random.nextInt(1, 6))
                    .toList();
            return new JsonMessage().with("id", random.nextLong(1L << 48))
                    .with("at", PLAIN_TIME.format(time))
                    .with("shop", skewed(random, 200))
                    .with("items", items);
        }
    };

    private static final Instant START = Instant.parse("2026-12-31T06:53:20.500Z");
    private static final HexFormat HEX = HexFormat.of();
    private static final DateTimeFormatter ISO_TIME = formatter("uuuu-MM-dd'T'HH:mm:ss.SSS'Z'");
    private static final DateTimeFormatter PLAIN_TIME = formatter("uuuu-MM-dd HH:mm:ss.SSS");
    private static final List<String> WORDS = List.of("request", "timeout", "retry", "cache", "hit", "miss", "query",
            "rows", "batch", "closed", "token", "expired", "upstream", "slow", "cart", "user", "connection", "failed",
            "started", "payment", "GET", "/api/v2/orders", "\"quoted\"", "C:\\temp", "größe", "東京");

    abstract JsonMessage draw(Instant time, RandomGenerator random);

    @Override
    public int maxBytes() {
        return 2048;
    }

    @Override
    public int write(long index, byte[] into, int at) {
        RandomGenerator random = new SplittableRandom(index);
        byte[] message = draw(START.plusMillis(2 * index), random).encode(random);
        System.arraycopy(message, 0, into, at, message.length);
        return at + message.length;
    }

    private static JsonMessage context(RandomGenerator random) {
        String url = "https://shop" + skewed(random, 20) + ".example/p/" + skewed(random, 5000)
                + (random.nextInt(10) < 7 ? "?utm_source=s" + random.nextInt(12) : "");
        String referrer = random.nextInt(4) == 0 ? "https://search.example/?q=" + random.nextInt(1000) : "";
        return new JsonMessage()
                .with("ip", "10." + random.nextInt(256) + "." + random.nextInt(256) + "." + random.nextInt(256))
                .with("locale", oneOf(random, List.of("en-US", "de-DE", "fr-FR", "ja-JP")))
                .with("os", new JsonMessage()
                        .with("name", oneOf(random, List.of("iOS", "Android", "Windows", "Linux", "macOS")))
                        .with("version", random.nextInt(10, 18) + "." + random.nextInt(6)))
                .with("page", new JsonMessage().with("url", url).with("referrer", referrer));
    }

    private static JsonMessage properties(RandomGenerator random) {
        JsonMessage properties = new JsonMessage().with("path", "/p/" + skewed(random, 5000));
        if (random.nextInt(10) < 6) {
            // As in JavaScript, a whole price has no fraction.
            int cents = random.nextInt(50_000);
            properties.with("price",
                    cents % 100 == 0 ? Integer.valueOf(cents / 100) : BigDecimal.valueOf(cents / 100.0));
        }
        properties.with("currency", oneOf(random, List.of("EUR", "USD", "JPY")));
        if (random.nextInt(10) < 8) {
            properties.with("position", random.nextInt(30));
        }
        properties.with("variant", oneOf(random, List.of("A", "B", "C")));
        if (random.nextInt(10) < 3) {
            properties.with("query", oneOf(random, WORDS) + " " + oneOf(random, WORDS));
        }
        if (random.nextBoolean()) {
            properties.with("logged_in", random.nextBoolean());
        }
        return random.nextBoolean() ? properties.with("flag_" + random.nextInt(40), true) : properties;
    }

    /** Below the bound, and about as often between 10 and 100 as between 100 and 1,000. */
    private static int skewed(RandomGenerator random, int bound) {
        return (int) StrictMath.pow(bound + 1, random.nextDouble()) - 1;
    }

    private static String oneOf(RandomGenerator random, List<String> choices) {
        return choices.get(random.nextInt(choices.size()));
    }

    private static String uuid(RandomGenerator random) {
        return new UUID(random.nextLong(), random.nextLong()).toString();
    }

    private static DateTimeFormatter formatter(String pattern) {
        return DateTimeFormatter.ofPattern(pattern, Locale.ROOT).withZone(ZoneOffset.UTC);
    }
}
