CREATE TABLE big (id UInt64, k UInt64) ENGINE = MergeTree ORDER BY id
INSERT INTO big SELECT number, number * 2654435761 % $rows FROM numbers($rows)
