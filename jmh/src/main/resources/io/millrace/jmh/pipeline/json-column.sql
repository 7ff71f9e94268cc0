CREATE TABLE q (messageId UUID, team UInt32, event String, context JSON, properties JSON) ENGINE = Kafka('{broker}', 'json-column', '{group}', 'JSONEachRow') SETTINGS kafka_flush_interval_ms = 1000;
CREATE TABLE t (messageId UUID, team UInt32, event LowCardinality(String), context JSON, properties JSON) ENGINE = MergeTree ORDER BY (team, event);
CREATE MATERIALIZED VIEW v TO t AS SELECT * FROM q;
SELECT count(), sum(cityHash64(toString(messageId), team, toString(event), toString(context.ip), toString(context.os.name), toString(context.page.url), toString(properties.path), toString(properties.query), toString(properties.position))), sum(toInt64(round(properties.price.:Float64 * 100))), sum(length(JSONAllPaths(context)) + length(JSONAllPaths(properties))) FROM t;
