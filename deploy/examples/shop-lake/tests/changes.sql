-- Order 1003 has got a discount, 1008 was cancelled, and 1005 was deleted. Customer 4 has moved to the Netherlands.
SELECT order_id, status, total, customer_id, country FROM shop_lake.sales
WHERE order_id IN (1003, 1005, 1008) OR customer_id = 4 ORDER BY order_id
