name: shop-lake
database: shop_lake
variables:
  brokers: 127.0.0.1:9092
