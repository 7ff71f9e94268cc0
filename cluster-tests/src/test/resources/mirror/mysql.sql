-- Invented data. The marks are those of postgresql.sql.
-- phase snapshot
CREATE TABLE orders (id int PRIMARY KEY, customer varchar(20) NOT NULL, total decimal(10,2) NOT NULL, placed datetime, day date,
    paid tinyint NOT NULL, mood enum('sad', 'ok'), prefs json, big bigint, r double, at time(6), stamp timestamp(6) NULL);
INSERT INTO orders VALUES (1, 'Zoë', 19.99, '2026-03-01 10:00:00', '2026-03-01', 1, 'ok', '[1]', 9223372036854775807, 0.1, '13:14:15.123456',
    '2026-03-01 10:00:00.5'), (2, '', -0.01, NULL, NULL, 0, NULL, NULL, NULL, NULL, NULL, NULL), (3, 'c', 3, NULL, '1950-01-01', 0, 'sad', NULL, -1, 1e300, '00:00', NULL);
CREATE TABLE binkey (id binary(16) PRIMARY KEY, v text);
INSERT INTO binkey VALUES (unhex(left(sha2('a', 256), 32)), 'a'), (unhex(left(sha2('b', 256), 32)), 'b');
CREATE TABLE shifted (id int PRIMARY KEY, v int);
INSERT INTO shifted VALUES (1, 1), (2, 2), (3, 3), (4, 4);
CREATE TABLE trunc LIKE shifted;
CREATE TABLE grown LIKE shifted;
CREATE TABLE renc LIKE shifted;
INSERT INTO trunc SELECT * FROM shifted;
INSERT INTO grown SELECT * FROM shifted;
INSERT INTO renc SELECT * FROM shifted;
-- phase stream
UPDATE orders SET total = total + 1, customer = 'new' WHERE id < 3; DELETE FROM orders WHERE id = 3;
DELETE FROM binkey WHERE v = 'a'; INSERT INTO binkey VALUES (unhex(left(sha2('c', 256), 32)), 'c');
UPDATE shifted SET id = id + 1 ORDER BY id DESC;
TRUNCATE trunc; INSERT INTO trunc VALUES (9, 9);
-- phase ddl
ALTER TABLE orders MODIFY placed datetime(6), MODIFY total decimal(14,4) NOT NULL;
INSERT INTO orders (id, customer, total, placed, paid) VALUES (4, 'd', 1.2345, '2026-03-01 10:00:00.123456', 0);
ALTER TABLE grown MODIFY id bigint, ADD s varchar(9) NOT NULL DEFAULT 'x' FIRST; INSERT INTO grown (id) VALUES (3000000000);
ALTER TABLE renc RENAME COLUMN v TO w; UPDATE renc SET w = 7 WHERE id = 1;
-- answer renc rename v to w
