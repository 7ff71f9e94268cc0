CREATE TABLE q (id UInt64, at DateTime64(3), shop UInt32, items Array(Tuple(sku String, qty UInt8, price Decimal(9, 2)))) ENGINE = Kafka('{broker}', 'join', '{group}', 'JSONEachRow') SETTINGS kafka_flush_interval_ms = 1000;
CREATE TABLE t (id UInt64, at DateTime64(3), shop UInt32) ENGINE = MergeTree ORDER BY (shop, at);
CREATE TABLE products (sku String, category String) ENGINE = MergeTree ORDER BY sku;
INSERT INTO products SELECT concat('S', toString(number)), concat('c', toString(number % 90)) FROM numbers(500000);
CREATE TABLE lines (id UInt64, at DateTime64(3), sku String, category LowCardinality(String), amount Decimal(18, 2)) ENGINE = MergeTree ORDER BY (category, at);
CREATE MATERIALIZED VIEW r TO lines AS SELECT id, at, i.sku AS sku, category, i.price * i.qty AS amount FROM q ARRAY JOIN items AS i LEFT JOIN products AS p ON p.sku = i.sku;
CREATE MATERIALIZED VIEW v TO t AS SELECT id, at, shop FROM q;
SELECT count(), sum(cityHash64(id, toString(at), shop)) FROM t;
SELECT count(), sum(cityHash64(id, toString(at), sku, toString(category))), sum(amount) FROM lines;
