-- A mirror makes a table for each topic that matches: shop_mirror.customers and shop_mirror.orders. Their rows follow
-- each INSERT, UPDATE and DELETE in PostgreSQL.
CREATE DATABASE shop_mirror ENGINE = Debezium('${brokers}', 'shop.public.*');

CREATE DATABASE shop_lake;

-- The Iceberg table that other engines read. With ORDER BY it has one row for each key, and takes updates and deletes.
CREATE TABLE sales_iceberg
(
    order_id Int64,
    placed_at DateTime64(6, 'UTC'),
    status String,
    total Decimal(10, 2),
    customer_id Int32,
    country String
)
ENGINE = IcebergLocal('lake/sales')        -- in production: IcebergS3('https://…/sales', '${key}', '${secret}')
PARTITION BY toRelativeMonthNum(placed_at) -- Iceberg's transform month(placed_at)
ORDER BY order_id
SETTINGS iceberg_shared_directory = 1;     -- allows a directory on several nodes (see README.md); remove it for S3

-- Each order with the country of its customer. The customers' names stay out of the lake. Once a minute, the view finds
-- the rows that have changed and commits them as one Iceberg snapshot. It also keeps its result, which you can query.
CREATE MATERIALIZED VIEW sales REFRESH EVERY 1 MINUTE INCREMENTAL TO sales_iceberg AS
SELECT o.id AS order_id, o.placed_at AS placed_at, o.status AS status, o.total AS total,
    o.customer_id AS customer_id, c.country AS country
FROM shop_mirror.orders AS o
INNER JOIN shop_mirror.customers AS c ON c.id = o.customer_id;
