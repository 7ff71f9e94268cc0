name: product-analytics
database: product
variables:
  brokers: 127.0.0.1:9092
