CREATE TABLE events (customer UInt32, time DateTime('UTC'), kind LowCardinality(String), url String, amount UInt32) ENGINE = MergeTree PARTITION BY toYYYYMM(time) ORDER BY (customer, time)
INSERT INTO events SELECT cityHash64(number, 1) % 20000, toDateTime('2026-01-01 00:00:00', 'UTC') + intDiv(number * 90 * 86400, $rows), ['view', 'click', 'cart', 'order'][1 + cityHash64(number, 2) % 4], concat('https://shop.example.com/products/', toString(cityHash64(number, 3) % (1 + cityHash64(number, 4) % 5000))), cityHash64(number, 5) % 100000 FROM numbers($rows)
OPTIMIZE TABLE events FINAL
