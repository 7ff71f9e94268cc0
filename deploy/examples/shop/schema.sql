-- A mirror makes a table for each topic that matches: shop.customers and shop.orders. Their columns and keys come from
-- the schemas in Debezium's messages, and their rows follow each INSERT, UPDATE and DELETE in PostgreSQL.
CREATE DATABASE shop ENGINE = Debezium('${brokers}', 'shop.public.*');

-- Your own objects have a database of their own, so no new table of the source can take their names.
CREATE DATABASE shop_reports;

-- An ordinary materialized view would count an order again each time that it changes. An INCREMENTAL one stays equal to
-- its query: each second, it corrects the groups that the latest changes of either table concern.
CREATE MATERIALIZED VIEW revenue REFRESH EVERY 1 SECOND INCREMENTAL ORDER BY (day, country) AS
SELECT toDate(o.placed_at) AS day, c.country AS country, count() AS orders, sum(o.total) AS revenue
FROM shop.orders AS o                                  -- the table with many rows comes first
INNER JOIN shop.customers AS c ON c.id = o.customer_id -- and the other is joined by its primary key
WHERE o.status != 'cancelled'
GROUP BY day, country;
