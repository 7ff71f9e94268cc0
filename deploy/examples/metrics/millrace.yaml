name: metrics
database: metrics
variables:
  brokers: 127.0.0.1:9092
