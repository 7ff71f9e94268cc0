SELECT count() FROM {table}
SELECT min(day), max(time) FROM {table}
SELECT count() FROM {table} WHERE campaign != 0
SELECT count(), sum(kind) FROM {table} WHERE width = 777 AND kind < 5
SELECT id FROM {table} WHERE id = 1234567890123
SELECT sum(campaign), sum(width + 1), avg(width), avg(id), sum(amount), min(time), max(address) FROM {table}
SELECT campaign, count() AS c FROM {table} WHERE campaign > 0 GROUP BY campaign ORDER BY c DESC
SELECT level, count() AS c FROM {table} WHERE level != 'low' GROUP BY level ORDER BY c DESC
SELECT toStartOfHour(time) AS t, count() FROM {table} GROUP BY t ORDER BY t DESC LIMIT 48
SELECT action, count(), sum(amount), avg(amount), uniq(visitor) FROM {table} GROUP BY action ORDER BY action
SELECT toStartOfHour(time) AS t, count(), uniq(address), avg(width) FROM {table} WHERE action = 'buy' GROUP BY t ORDER BY t
SELECT toStartOfMinute(time) AS t, count() FROM {table} WHERE site = 0 AND day >= '2026-01-03' AND day <= '2026-01-09' AND flag = 0 GROUP BY t ORDER BY t LIMIT 100
SELECT day, quantile(0.5)(amount), quantile(0.99)(width) FROM {table} WHERE kind IN (1, 3) GROUP BY day
SELECT quantile(0.9)(amount), uniqExact(visitor), count(DISTINCT phrase) FROM {table}
SELECT site, count(DISTINCT visitor) AS u, sum(campaign), avg(width) FROM {table} GROUP BY site ORDER BY u DESC LIMIT 10
SELECT kind, model, count(DISTINCT visitor) AS u FROM {table} WHERE model != '' GROUP BY kind, model ORDER BY u DESC LIMIT 10
SELECT phrase, count() AS c, min(url), uniqExact(visitor) FROM {table} WHERE phrase != '' AND url NOT LIKE '%host7.%' GROUP BY phrase ORDER BY c DESC LIMIT 10
SELECT address, count() AS c, sum(amount) FROM {table} GROUP BY address ORDER BY c DESC, address LIMIT 10
SELECT id, address, count() AS c, sum(flag), avg(width) FROM {table} WHERE phrase != '' GROUP BY id, address ORDER BY c DESC LIMIT 10
SELECT visitor, toMinute(time) AS m, phrase, count() AS c FROM {table} GROUP BY visitor, m, phrase ORDER BY c DESC LIMIT 10
SELECT url, count() AS c FROM {table} GROUP BY url ORDER BY c DESC LIMIT 10
SELECT if(flag = 0, path, '') AS p, kind, count() AS c FROM {table} WHERE site = 0 AND campaign = 0 GROUP BY p, kind ORDER BY c DESC LIMIT 10 OFFSET 100
SELECT site, avg(length(url)) AS l, count() AS c FROM {table} WHERE url != '' GROUP BY site HAVING c > 10 ORDER BY l DESC LIMIT 10
SELECT count() FROM {table} WHERE url LIKE '%/page/77%' OR path LIKE '%/777'
SELECT replaceRegexpOne(url, '^[a-z]+://(?:www\\.)?([^/]+).*$', '\\1') AS host, count(), min(url) FROM {table} WHERE url != '' GROUP BY host
SELECT domain(url) AS host, max(time), any(extract(url, 'page/(\\d+)')) FROM {table} WHERE kind < 4 GROUP BY host
SELECT * FROM {table} WHERE url LIKE '%99%' ORDER BY time DESC LIMIT 10
SELECT * FROM {table} ORDER BY amount DESC, time LIMIT 10
SELECT phrase FROM {table} WHERE phrase != '' ORDER BY phrase, time LIMIT 10
SELECT * FROM {table} WHERE site = 6 AND day BETWEEN '2026-01-02' AND '2026-01-04' ORDER BY day, visitor LIMIT 10
