CREATE TABLE orders (id int PRIMARY KEY, customer text NOT NULL, total numeric(10, 2) NOT NULL, placed_at timestamptz NOT NULL);
INSERT INTO orders SELECT i, 'customer ' || i % 50, i * 19.99, now() - i * interval '10 minutes' FROM generate_series(1, 1000) i;
