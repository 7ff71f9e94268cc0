name: shop
database: shop_reports
variables:
  brokers: 127.0.0.1:9092
