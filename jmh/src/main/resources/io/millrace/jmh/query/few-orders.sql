CREATE TABLE orders (id UInt64, customer UInt32, status LowCardinality(String), created DateTime('UTC'), cents UInt32, version UInt32) ENGINE = ReplacingMergeTree(version) ORDER BY id SETTINGS max_bytes_to_merge_at_max_space_in_pool = 0
INSERT INTO orders SELECT number, cityHash64(number, 1) % 1000000, ['new', 'paid', 'sent'][1 + cityHash64(number, 2) % 3], toDateTime('2026-01-01 00:00:00', 'UTC') + intDiv(number * 90 * 86400, $rows), cityHash64(number, 3) % 100000, 0 FROM numbers($rows)
OPTIMIZE TABLE orders FINAL
CREATE TABLE wanted ENGINE = Memory AS SELECT cityHash64(number, 4) % $rows AS id FROM numbers(intDiv($rows, 4000))
