-- Each node writes the events that it reads to its own shard. This table reads all shards.
CREATE TABLE IF NOT EXISTS default.all_user_events AS default.user_events
ENGINE = Distributed(default, default, user_events, rand());
