-- Some of the sample messages are there twice. Each event must count once.
SELECT event, count() AS events FROM product.events GROUP BY event ORDER BY event
