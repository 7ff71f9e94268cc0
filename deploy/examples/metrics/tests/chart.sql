-- How busy was each host, in the last 24 hours that have samples?
SELECT hour,
    round(sumIf(total, host = 'web-1') / sumIf(samples, host = 'web-1'), 1) AS `web-1`,
    round(sumIf(total, host = 'web-2') / sumIf(samples, host = 'web-2'), 1) AS `web-2`,
    round(sumIf(total, host = 'db-1') / sumIf(samples, host = 'db-1'), 1) AS `db-1`
FROM metrics.hourly
WHERE metric = 'cpu.usage_active' AND hour > (SELECT max(hour) FROM metrics.hourly) - INTERVAL 1 DAY
GROUP BY hour ORDER BY hour
