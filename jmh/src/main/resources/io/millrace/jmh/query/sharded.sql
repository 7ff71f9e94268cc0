SELECT user, count() AS c, sum(code) FROM hits GROUP BY user ORDER BY c DESC, user LIMIT 10 SETTINGS optimize_skip_unused_shards = 1
SELECT cutQueryString(url) AS page, count() AS c, max(amount) FROM hits GROUP BY page ORDER BY c DESC, page LIMIT 10
SELECT url, count() AS c FROM hits GROUP BY url ORDER BY c DESC, url LIMIT 10
