-- The roll-up of a roll-up must agree with the samples.
SELECT metric, host, day, sum(samples) AS samples, sum(total) AS total, max(peak) AS peak
FROM metrics.daily WHERE metric LIKE 'cpu.%' GROUP BY metric, host, day ORDER BY metric, host, day
