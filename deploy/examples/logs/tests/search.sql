-- A search finds whole words in any order and any case.
SELECT service, attributes['version'] AS version, count() AS lines, min(time) AS first
FROM logs.lines WHERE hasAllTokens(message, 'POOL connection') GROUP BY service, version ORDER BY service, version
