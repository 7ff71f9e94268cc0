CREATE DATABASE IF NOT EXISTS shop ENGINE = Debezium('kafka:29092', 'shop.public.*');
