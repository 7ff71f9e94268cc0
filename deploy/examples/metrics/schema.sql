CREATE DATABASE metrics;

-- A Kafka table stores nothing. This one describes Telegraf's JSON, in which a message has several fields of one plugin.
CREATE TABLE samples_queue
(
    name String,
    tags Map(String, String),
    fields Map(String, Float64),
    timestamp DateTime('UTC')
)
ENGINE = Kafka('${brokers}', 'host.metrics', 'metrics', 'JSONEachRow')
SETTINGS kafka_handle_error_mode = 'dead_letter_queue'; -- a broken message is set aside, and the others go on

-- Every sample, for a week. In all three tables, retention counts from the arrival of the samples. So history that you
-- load later is not deleted at once, and a host with a wrong clock cannot keep its rows for ever.
CREATE TABLE samples
(
    metric LowCardinality(String), -- LowCardinality stores each of a few distinct texts only once
    host LowCardinality(String),
    time DateTime('UTC') CODEC(DoubleDelta, ZSTD), -- times at regular intervals take almost no space
    value Float64 CODEC(ZSTD),
    received DateTime('UTC') DEFAULT now()
)
ENGINE = MergeTree
PARTITION BY toDate(received) -- the rows of a day expire together
ORDER BY (metric, host, time)
TTL received + INTERVAL 7 DAY;

-- A materialized view runs on each block of new messages. ARRAY JOIN makes a row of each field. Of the tags, only the
-- host is kept. To tell disks or cores apart, give all three tables a column for that tag, and add it to their keys.
CREATE MATERIALIZED VIEW samples_mv TO samples AS
SELECT concat(name, '.', field) AS metric, tags['host'] AS host, timestamp AS time, value
FROM samples_queue
ARRAY JOIN mapKeys(fields) AS field, mapValues(fields) AS value;

-- Each hour, for 90 days. Merges combine the rows of one key by the function of each column. They do so in the
-- background, so a query must still group. An average of averages would be wrong, so the table has sums and counts.
CREATE TABLE hourly
(
    metric LowCardinality(String),
    host LowCardinality(String),
    hour DateTime('UTC'),
    total SimpleAggregateFunction(sum, Float64),
    samples SimpleAggregateFunction(sum, UInt64),
    peak SimpleAggregateFunction(max, Float64),
    received SimpleAggregateFunction(max, DateTime('UTC'))
)
ENGINE = AggregatingMergeTree
PARTITION BY toYYYYMM(hour)
ORDER BY (metric, host, hour)
TTL received + INTERVAL 90 DAY;

CREATE MATERIALIZED VIEW hourly_mv TO hourly AS
SELECT metric, host, toStartOfHour(time) AS hour,
    sum(value) AS total, count() AS samples, max(value) AS peak, max(received) AS received
FROM samples
GROUP BY metric, host, hour;

-- Each day, for five years. Its view gets the rows that are inserted into hourly, and never sees them expire.
CREATE TABLE daily
(
    metric LowCardinality(String),
    host LowCardinality(String),
    day Date,
    total SimpleAggregateFunction(sum, Float64),
    samples SimpleAggregateFunction(sum, UInt64),
    peak SimpleAggregateFunction(max, Float64),
    received SimpleAggregateFunction(max, DateTime('UTC'))
)
ENGINE = AggregatingMergeTree
PARTITION BY toYear(day)
ORDER BY (metric, host, day)
TTL received + INTERVAL 5 YEAR;

CREATE MATERIALIZED VIEW daily_mv TO daily AS
SELECT metric, host, toDate(hour) AS day,
    sum(total) AS total, sum(samples) AS samples, max(peak) AS peak, max(received) AS received
FROM hourly
GROUP BY metric, host, day;
