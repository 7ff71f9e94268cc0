SELECT count() FROM hits WHERE code = 200
SELECT action, count(), sum(amount), avg(amount) FROM hits GROUP BY action ORDER BY action
SELECT toStartOfMinute(t) AS m, count(), uniq(user) FROM hits WHERE action = 'purchase' GROUP BY m ORDER BY m LIMIT 5
SELECT user, count() AS c, sum(amount) FROM hits GROUP BY user ORDER BY c DESC, user LIMIT 10
SELECT quantile(0.9)(amount), quantile(0.99)(amount) FROM hits
SELECT count() FROM hits WHERE url LIKE '%/page/77%'
SELECT url, count() AS c FROM hits GROUP BY url ORDER BY c DESC, url LIMIT 10
SELECT * FROM hits WHERE action = 'login' AND t BETWEEN '2026-01-01 00:10:00' AND '2026-01-01 00:10:05' ORDER BY t, user LIMIT 5
SELECT * FROM hits ORDER BY amount DESC, t, user LIMIT 10
SELECT domain(url), max(t), min(t) FROM hits GROUP BY 1 LIMIT 1
SELECT code, uniqExact(user) FROM hits GROUP BY code ORDER BY code LIMIT 5
SELECT count() FROM hits
