SELECT toDate(time) AS day, count(), sum(amount) FROM events WHERE customer = $customer GROUP BY day ORDER BY day
SELECT url, count() AS views FROM events WHERE customer = $customer GROUP BY url ORDER BY views DESC, url LIMIT 10
SELECT time, kind, url, amount FROM events WHERE customer = $customer ORDER BY time DESC LIMIT 20
