CREATE TABLE q (ts DateTime, name String, host String, value Float64, tags Map(String, String)) ENGINE = Kafka('{broker}', 'roll-ups', '{group}', 'JSONEachRow') SETTINGS kafka_flush_interval_ms = 1000;
CREATE TABLE t (ts DateTime CODEC(DoubleDelta), name LowCardinality(String), host LowCardinality(String), value Float64 CODEC(Gorilla), dc LowCardinality(String)) ENGINE = MergeTree ORDER BY (name, host, ts);
CREATE TABLE m (minute DateTime, name String, dc String, a AggregateFunction(avg, Float64), p AggregateFunction(quantilesTDigest(0.5, 0.99), Float64), h AggregateFunction(uniq, String), l AggregateFunction(argMax, Float64, DateTime)) ENGINE = AggregatingMergeTree ORDER BY (name, dc, minute);
CREATE MATERIALIZED VIEW r TO m AS SELECT toStartOfMinute(ts) AS minute, name, dc, avgState(value) AS a, quantilesTDigestState(0.5, 0.99)(value) AS p, uniqState(toString(host)) AS h, argMaxState(value, ts) AS l FROM t GROUP BY minute, name, dc;
CREATE MATERIALIZED VIEW v TO t AS SELECT ts, name, host, value, tags['dc'] AS dc FROM q;
SELECT count(), sum(cityHash64(toString(ts), toString(name), toString(host), toString(dc))), round(sum(value)) FROM t;
SELECT count(), sum(cityHash64(toString(minute), name, dc, hosts)), round(sum(mean)) FROM (SELECT minute, name, dc, uniqMerge(h) AS hosts, avgMerge(a) AS mean FROM m GROUP BY minute, name, dc);
SELECT arrayMap(level -> round(level, -1), quantilesTDigestMerge(0.5, 0.99)(p)) FROM m;
SELECT count() FROM (SELECT minute, name, dc, argMaxMerge(l) AS newest FROM m GROUP BY minute, name, dc) WHERE (name, dc, newest) IN (SELECT name, dc, value FROM t WHERE (name, dc, ts) IN (SELECT name, dc, max(ts) FROM t GROUP BY name, dc, toStartOfMinute(ts)));
