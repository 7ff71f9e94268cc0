CREATE DATABASE product;

-- A Kafka table stores nothing. It describes the messages of a topic, and a nested object is a named Tuple.
CREATE TABLE events_queue
(
    id String,
    time DateTime64(3, 'UTC'),
    event String,
    user Tuple(id UInt64, country String),
    context Tuple(device Tuple(type String, os String), source String),
    properties JSON
)
ENGINE = Kafka('${brokers}', 'app.events', 'product', 'JSONEachRow')
SETTINGS
    date_time_input_format = 'best_effort',        -- reads times such as 2026-11-02T09:30:00.250Z
    kafka_deduplicate_by = 'id',                   -- an event that an app sends again within an hour counts once
    kafka_handle_error_mode = 'dead_letter_queue'; -- a broken message is set aside, and the others go on

-- The fields that all events have are columns. Those that differ from event to event stay in a JSON column, so a new
-- property needs no change here.
CREATE TABLE events
(
    time DateTime64(3, 'UTC'),
    event LowCardinality(String), -- LowCardinality stores each of a few distinct texts only once
    user_id UInt64,
    country LowCardinality(String),
    device LowCardinality(String),
    os LowCardinality(String),
    source LowCardinality(String),
    properties JSON(price Decimal(10, 2)) -- without a declared type, a price would be a float
)
ENGINE = MergeTree
PARTITION BY toYYYYMM(time)
ORDER BY (event, toDate(time), user_id); -- most queries name some events and some days, and then read only those

-- A materialized view runs on each block of new messages, and writes its result to the table after TO.
CREATE MATERIALIZED VIEW events_mv TO events AS
SELECT
    time,
    event,
    user.id AS user_id,
    user.country AS country,
    context.device.type AS device,
    context.device.os AS os,
    context.source AS source,
    properties
FROM events_queue;

-- Counts of distinct users cannot be added, because a user may come on several days. So this roll-up stores the state
-- of the count, and uniqMerge(users) combines the states of any days and sources.
CREATE TABLE daily
(
    day Date,
    source LowCardinality(String),
    users AggregateFunction(uniq, UInt64),
    revenue SimpleAggregateFunction(sum, Decimal(38, 2))
)
ENGINE = AggregatingMergeTree
ORDER BY (day, source);

CREATE MATERIALIZED VIEW daily_mv TO daily AS
SELECT toDate(time) AS day, source, uniqState(user_id) AS users, sumIf(properties.price, event = 'subscribed') AS revenue
FROM events
GROUP BY day, source;
