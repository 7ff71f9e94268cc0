CREATE DATABASE logs;

-- A Kafka table stores nothing. It describes the messages of a topic.
CREATE TABLE lines_queue
(
    time DateTime64(3, 'UTC'),
    level String,
    service String,
    trace_id String,
    message String,
    attributes Map(String, String) -- takes any keys; numbers become their text
)
ENGINE = Kafka('${brokers}', 'app.logs', 'logs', 'JSONEachRow')
SETTINGS
    date_time_input_format = 'best_effort',        -- reads times such as 2026-11-03T09:30:00.250Z
    kafka_handle_error_mode = 'dead_letter_queue'; -- a line that is not JSON is set aside, and the others go on

CREATE TABLE lines
(
    time DateTime64(3, 'UTC') CODEC(Delta, ZSTD), -- neighbouring times differ little, so store the differences
    level LowCardinality(String),                 -- LowCardinality stores each of a few distinct texts only once
    service LowCardinality(String),
    trace_id String,
    message String CODEC(ZSTD),
    attributes Map(LowCardinality(String), String) CODEC(ZSTD),
    received DateTime('UTC') DEFAULT now(),

    -- These let a search skip the ranges of rows that cannot have its trace or its words.
    INDEX by_trace trace_id TYPE bloom_filter(0.01) GRANULARITY 1,
    INDEX by_word message TYPE text(tokenizer = splitByNonAlpha, preprocessor = lower(message))
)
ENGINE = MergeTree
PARTITION BY toDate(received) -- the rows of a day expire together
ORDER BY (service, time)
-- Retention counts from a line's arrival. So a host with a wrong clock neither loses its lines nor keeps them for ever.
TTL received + INTERVAL 3 DAY WHERE level = 'debug', received + INTERVAL 30 DAY;

-- A materialized view runs on each block of new messages. This one also gives all services the same names for levels.
CREATE MATERIALIZED VIEW lines_mv TO lines AS
SELECT time, replaceOne(lower(level), 'warning', 'warn') AS level, service, trace_id, message, attributes
FROM lines_queue;
