SELECT user, count() AS c, sum(amount) FROM hits GROUP BY user ORDER BY c DESC, user LIMIT 10
SELECT url, count() AS c FROM hits GROUP BY url ORDER BY c DESC, url LIMIT 10
SELECT count() FROM (SELECT DISTINCT user, code FROM hits)
SELECT user, t FROM hits ORDER BY amount, user LIMIT 3 OFFSET 9000000
SELECT count(), max(u.amount) FROM hits INNER JOIN (SELECT user, amount FROM hits WHERE code < 40) AS u USING (user)
SELECT sum(n) FROM (SELECT row_number() OVER (PARTITION BY user ORDER BY t) AS n FROM hits)
