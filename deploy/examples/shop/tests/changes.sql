-- Order 1003 has got a discount, 1008 was cancelled, 1012 was shipped, and 1005 was deleted. Customer 4 has moved.
SELECT id, status, total FROM shop.orders WHERE id IN (1003, 1005, 1008, 1012) ORDER BY id;
SELECT name, country FROM shop.customers WHERE id = 4;
