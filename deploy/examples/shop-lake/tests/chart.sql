-- What are the orders in the lake worth, by country and status?
SELECT country,
    sumIf(total, status = 'shipped') AS shipped,
    sumIf(total, status = 'paid') AS paid,
    sumIf(total, status = 'cancelled') AS cancelled
FROM shop_lake.sales
GROUP BY country ORDER BY country
