-- Adds samples that arrived some days ago, each with its age as its value, and shows which of them each table keeps.
-- Their own times are long before those of the sample messages, so the other tests do not see them.
INSERT INTO metrics.samples (metric, host, time, value, received)
SELECT 'probe', toString(days), toDateTime('2020-01-01 00:00:00', 'UTC'), days, now() - days * 86400
FROM (SELECT arrayJoin([6, 8, 89, 91, 1820, 1830]) AS days);

ALTER TABLE metrics.samples MATERIALIZE TTL;
ALTER TABLE metrics.hourly MATERIALIZE TTL;
ALTER TABLE metrics.daily MATERIALIZE TTL;

SELECT
    (SELECT arraySort(groupArray(value)) FROM metrics.samples WHERE metric = 'probe') AS in_samples,
    (SELECT arraySort(groupArray(peak)) FROM metrics.hourly WHERE metric = 'probe') AS in_hourly,
    (SELECT arraySort(groupArray(peak)) FROM metrics.daily WHERE metric = 'probe') AS in_daily;
