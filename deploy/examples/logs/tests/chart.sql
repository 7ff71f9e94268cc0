-- When did the trouble begin, and when did it end?
SELECT toStartOfFiveMinutes(time) AS period,
    countIf(level = 'info') AS info, countIf(level = 'warn') AS warnings, countIf(level = 'error') AS errors
FROM logs.lines
GROUP BY period ORDER BY period
