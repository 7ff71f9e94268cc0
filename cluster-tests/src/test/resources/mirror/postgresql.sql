-- Invented data, in tables that are awkward on purpose. After each "-- phase", every mirror must equal its table.
-- "-- answer TABLE TEXT" is what a person would answer to the one question that the table may ask.
-- phase snapshot
CREATE FUNCTION noise(n int) RETURNS text LANGUAGE sql AS $$ SELECT string_agg(md5(i::text), '') FROM generate_series(1, n) i $$;
CREATE FUNCTION uid(n int) RETURNS uuid LANGUAGE sql AS $$ SELECT md5(n::text)::uuid $$;
CREATE TYPE mood AS ENUM ('sad', 'ok', 'happy');

CREATE TABLE orders (id int PRIMARY KEY, customer text NOT NULL, qty int NOT NULL, total numeric(10,2) NOT NULL, note text,
    placed_at timestamptz NOT NULL, day date, paid bool NOT NULL);
INSERT INTO orders SELECT i, 'c' || i % 5, i, i * 19.99 - 100, CASE WHEN i % 3 > 0 THEN 'n' || i END,
    '2026-03-01 10:00:00.123456+02'::timestamptz + i * interval '1 h', '2026-03-01'::date + i, i % 2 = 0 FROM generate_series(1, 40) i;
CREATE TABLE lines (order_id bigint, line smallint, sku text, qty int, PRIMARY KEY (order_id, line));
INSERT INTO lines SELECT i / 3, i % 3, 'sku' || i, i FROM generate_series(1, 20) i;
CREATE TABLE users (id uuid PRIMARY KEY, org uuid NOT NULL, name text NOT NULL, prefs jsonb NOT NULL, tags text[] NOT NULL, m mood NOT NULL);
INSERT INTO users SELECT uid(i), uid(i + 100), 'Zoë ' || i, jsonb_build_object('n', i), '{a,b}', 'ok' FROM generate_series(1, 20) i;
CREATE TABLE oddkey (day date, amount numeric(8,2), at timestamptz, v int, PRIMARY KEY (day, amount, at));
INSERT INTO oddkey SELECT '2026-01-01'::date + i, i * 1.25, '2026-01-01 00:00+00'::timestamptz + i * interval '1 s', i FROM generate_series(1, 10) i;
CREATE TABLE nokey (a int, b text);
ALTER TABLE nokey REPLICA IDENTITY FULL;
INSERT INTO nokey SELECT i, 'b' || i FROM generate_series(1, 10) i;
CREATE TABLE docs (id int PRIMARY KEY, views int, body text, meta jsonb);
INSERT INTO docs SELECT i, 0, noise(100), jsonb_build_object('k', noise(100)) FROM generate_series(1, 3) i;
CREATE TABLE docs_full (LIKE docs INCLUDING ALL);
ALTER TABLE docs_full REPLICA IDENTITY FULL;
INSERT INTO docs_full SELECT i, 0, noise(100), jsonb_build_object('k', noise(100)) FROM generate_series(1, 3) i;
CREATE TABLE toastarr (id int PRIMARY KEY, views int, ids uuid[]);
INSERT INTO toastarr SELECT i, 0, (SELECT array_agg(uid(j)) FROM generate_series(1, 200) j) FROM generate_series(1, 2) i;
CREATE TABLE trunc (id int PRIMARY KEY, v text);
INSERT INTO trunc SELECT i, 'v' || i FROM generate_series(1, 5) i;
CREATE TABLE nums (id int PRIMARY KEY, fixed numeric(10,2), whole numeric(20,0), free numeric, cash money, r real, d float8, big bigint);
INSERT INTO nums SELECT i, i * -1.01, i * 1e17, i * 1.2345, (i * 2.5)::numeric::money, i * 0.1, i * 0.1, 9223372036854775807 - i FROM generate_series(1, 10) i;
CREATE TABLE wide (id int PRIMARY KEY, wei numeric(78,0), rate numeric(50,20));
INSERT INTO wide SELECT i, i * 1e18, i * 1.5 FROM generate_series(1, 5) i;
CREATE TABLE times (id int PRIMARY KEY, d date, ts timestamp, ts3 timestamp(3), tz timestamptz, t time, iv interval);
INSERT INTO times SELECT i, '2026-01-01'::date + i, '2026-01-01 01:02:03.456789'::timestamp + i * interval '1 d', '2026-01-01 01:02:03.456',
    '2026-06-01 01:02:03.456789+05:30', '13:14:15.123456', i * interval '1 day 2 hours' FROM generate_series(1, 10) i;
CREATE TABLE forever (id int PRIMARY KEY, state text, d date, ts timestamp, tz timestamptz);
INSERT INTO forever SELECT i, 'old', '2026-01-01', '2026-01-01', '2026-01-01+00' FROM generate_series(1, 20) i;
CREATE TABLE things (id int PRIMARY KEY, ints int[], texts text[], prices numeric(8,2)[], days date[], jb jsonb, j json, m mood, bin bytea, ip inet);
INSERT INTO things SELECT i, ARRAY[i, 2], '{x,"y z"}', '{1.50,-2.25}', '{2026-01-02}', '{"a": {"b": [1, 2]}, "c": null}', '{"z": 1.10}', 'ok',
    '\x00ff10', '10.0.0.1' FROM generate_series(1, 10) i;
CREATE TABLE sparse (id int PRIMARY KEY, n int, amount numeric(10,2), tz timestamptz, d date, s text, b bool, f float8, ints int[], u uuid);
INSERT INTO sparse (id) SELECT generate_series(1, 10);
CREATE TABLE looks (id int PRIMARY KEY, state text, ref text, label text, zip text, created_at bigint, price bigint);
INSERT INTO looks SELECT i, 'old', uid(i), '2026-01-' || 10 + i, '0' || 1000 + i, 1767225600 + i, i FROM generate_series(1, 10) i;
CREATE TABLE clash (id int PRIMARY KEY, is_deleted bool, row_version int, op text, "Order Date" date, new_fields text, source text, ts_ms bigint);
INSERT INTO clash SELECT i, i % 2 = 0, 100 - i, 'x', '2026-01-01', 'f', 'web', i FROM generate_series(1, 6) i;
CREATE TABLE addc (id int PRIMARY KEY, v text);
CREATE TABLE addm (id int PRIMARY KEY, total numeric(10,2));
INSERT INTO addm VALUES (1, 1.5);
CREATE TABLE dropc (id int PRIMARY KEY, v text, gone int NOT NULL);
CREATE TABLE renc (id int PRIMARY KEY, v text, amount int NOT NULL);
CREATE TABLE renkey (id int PRIMARY KEY, v text);
CREATE TABLE widen (id int PRIMARY KEY, n int);
CREATE TABLE rescale (id int PRIMARY KEY, total numeric(10,2));
CREATE TABLE unnull (id int PRIMARY KEY, n int NOT NULL, d date NOT NULL);
CREATE TABLE rekey (id int PRIMARY KEY, tenant int NOT NULL, v text);
INSERT INTO addc SELECT i, 'v' || i FROM generate_series(1, 5) i;
INSERT INTO dropc SELECT i, 'v' || i, i FROM generate_series(1, 5) i;
INSERT INTO renc SELECT i, 'v' || i, i * 100 FROM generate_series(1, 5) i;
INSERT INTO renkey SELECT i, 'v' || i FROM generate_series(1, 5) i;
INSERT INTO widen SELECT i, i FROM generate_series(1, 5) i;
INSERT INTO rescale SELECT i, i * 1.25 FROM generate_series(1, 5) i;
INSERT INTO unnull SELECT i, i, '2026-01-01' FROM generate_series(1, 5) i;
INSERT INTO rekey SELECT i, 1, 'v' || i FROM generate_series(1, 5) i;
CREATE TABLE late (id int PRIMARY KEY, v text);
CREATE TABLE "Order Items" (id int PRIMARY KEY, "it's" text);
INSERT INTO "Order Items" VALUES (1, 'x');
CREATE TABLE blobs (id int PRIMARY KEY, views int, bin bytea, ints int[], texts text[]);
INSERT INTO blobs SELECT i, 0, decode(noise(300), 'hex'), (SELECT array_agg(hashtext(j::text)) FROM generate_series(1, 2000) j),
    (SELECT array_agg(md5(j::text)) FROM generate_series(1, 200) j) FROM generate_series(1, 12) i;
CREATE TABLE filled (id int PRIMARY KEY, v text);
CREATE TABLE stamped (LIKE filled INCLUDING ALL);
CREATE TABLE readded (id int PRIMARY KEY, v text, n int);
CREATE TABLE retext (id int PRIMARY KEY, n text);
CREATE TABLE keytext (id int PRIMARY KEY, v text);
CREATE TABLE huge (id int PRIMARY KEY, n numeric);
INSERT INTO filled SELECT i, 'v' || i FROM generate_series(1, 5) i;
INSERT INTO stamped SELECT * FROM filled;
INSERT INTO readded SELECT id, v, id FROM filled;
INSERT INTO retext SELECT id, id * 11 FROM filled;
INSERT INTO keytext SELECT * FROM filled;
INSERT INTO huge SELECT id, id / 3.0 FROM filled;
-- phase stream
INSERT INTO orders VALUES (41, 'new', 1, -0.01, NULL, '2026-04-01 00:00+00', NULL, false), (42, '', 0, 0, '', '2026-04-01 00:00+00', '1969-12-31', true);
UPDATE orders SET qty = qty + 1, total = total + 1.28 WHERE id <= 10;
UPDATE orders SET note = NULL, day = NULL WHERE id = 11;
DELETE FROM orders WHERE id IN (12, 13);
UPDATE orders SET id = 1014 WHERE id = 14;
BEGIN; DELETE FROM orders WHERE id = 15; INSERT INTO orders VALUES (15, 'again', 1, 1, 'x', '2026-04-01 00:00+00', NULL, true);
    UPDATE orders SET qty = 2 WHERE id = 15; UPDATE orders SET qty = 3 WHERE id = 15; COMMIT;
BEGIN; DELETE FROM orders; ROLLBACK;
UPDATE lines SET line = 7 WHERE order_id = 1 AND line = 1; DELETE FROM lines WHERE order_id = 2; UPDATE lines SET qty = NULL WHERE order_id = 3;
DELETE FROM users WHERE id = uid(1); UPDATE users SET id = uid(999) WHERE id = uid(2); UPDATE users SET name = E'a"\\\n😀', tags = '{}' WHERE id = uid(3);
DELETE FROM oddkey WHERE v = 1; UPDATE oddkey SET amount = -5 WHERE v = 2; UPDATE oddkey SET v = 33 WHERE v = 3;
DELETE FROM nokey WHERE a = 1; UPDATE nokey SET b = 'new' WHERE a = 2;
UPDATE docs SET views = 1 WHERE id = 1; UPDATE docs_full SET views = 1 WHERE id = 1; DELETE FROM docs_full WHERE id = 2;
UPDATE toastarr SET views = 1 WHERE id = 1;
TRUNCATE trunc; INSERT INTO trunc VALUES (9, 'after');
INSERT INTO nums VALUES (11, 99999999.99, -1, 0.000001, '-1.01', 'NaN', 'Infinity', -9223372036854775808), (12, NULL, NULL, NULL, NULL, NULL, NULL, NULL);
DELETE FROM nums WHERE id = 1;
INSERT INTO wide VALUES (6, 1e40, 1e20);
INSERT INTO times VALUES (11, '1950-01-01', '1950-01-01 00:00:00.5', '1969-12-31 23:59:59.999', '1950-01-01 00:00+00', '00:00', '-1 day'), (12, NULL, NULL, NULL, NULL, NULL, NULL);
UPDATE forever SET state = 'new', d = 'infinity' WHERE id = 1; UPDATE forever SET state = 'new', ts = 'infinity' WHERE id = 2;
UPDATE forever SET state = 'new', tz = 'infinity' WHERE id = 3; UPDATE forever SET state = 'new', d = '9999-12-31' WHERE id = 4;
UPDATE forever SET state = 'new', ts = '9999-12-31' WHERE id = 5; UPDATE forever SET state = 'new', tz = '9999-12-31+00' WHERE id = 6;
UPDATE forever SET state = 'new', d = '1899-12-31' WHERE id = 7; UPDATE forever SET state = 'new', ts = '0001-01-01' WHERE id = 8;
UPDATE forever SET state = 'new', tz = '-infinity' WHERE id = 9;
INSERT INTO things VALUES (11, '{1,NULL}', '{NULL,""}', '{}', '{}', '[1, "a"]', '"text"', 'happy', '', '::1');
INSERT INTO things (id) VALUES (12);
UPDATE sparse SET n = 5, amount = 19.99, tz = '2026-01-01 01:02:03+00', d = '2026-01-01', s = 'x', b = true, f = 1.5, ints = '{1,2}', u = uid(1) WHERE id = 1;
UPDATE looks SET state = 'new', ref = 'legacy-7' WHERE id = 1; UPDATE looks SET state = 'new', label = 'soon' WHERE id = 2;
UPDATE looks SET state = 'new', created_at = 0 WHERE id = 3; UPDATE looks SET state = 'new', price = 9007199254740993 WHERE id = 4;
UPDATE looks SET state = 'new', label = '2026-02-03 04:05:06' WHERE id = 5; UPDATE looks SET state = 'new', ref = upper(ref) WHERE id = 6;
UPDATE clash SET is_deleted = true, row_version = 1 WHERE id = 1; DELETE FROM clash WHERE id = 3;
UPDATE forever SET state = 'new', d = '-infinity', ts = '-infinity' WHERE id = 10;
INSERT INTO late VALUES (1, 'first');
UPDATE blobs SET views = 1; UPDATE blobs SET id = id + 100 WHERE id <= 8; UPDATE blobs SET views = 2 WHERE id > 104;
INSERT INTO huge VALUES (6, 1e100), (7, 1e-60);
-- answer huge convert n to Nullable(String)
-- phase ddl
ALTER TABLE filled ADD n int NOT NULL DEFAULT 7, ADD zero int NOT NULL DEFAULT 0, ADD s text DEFAULT 'it''s', ADD fee numeric(6,2) DEFAULT 1.5,
    ADD day date DEFAULT '2020-02-03', ADD ok bool NOT NULL DEFAULT true;
INSERT INTO filled (id) VALUES (6);
ALTER TABLE stamped ADD at timestamptz NOT NULL DEFAULT now(); INSERT INTO stamped (id) VALUES (6); UPDATE stamped SET v = v;
-- answer stamped fill at with NULL
ALTER TABLE readded DROP v, ADD v text; INSERT INTO readded VALUES (6, 6, 'new');
-- answer readded drop v
ALTER TABLE retext ALTER n TYPE int USING n::int; INSERT INTO retext VALUES (6, 66);
-- answer retext convert n to Nullable(Int32)
ALTER TABLE keytext ALTER id TYPE text; INSERT INTO keytext VALUES ('a', 'x'); DELETE FROM keytext WHERE id = '1';
-- answer renc rename amount to cents
-- answer renkey rename id to item_id
ALTER TABLE addc ADD COLUMN email text, ADD COLUMN fee numeric(6,2), ADD COLUMN since date;
INSERT INTO addc VALUES (6, 'v6', 'a@example.org', 19.99, '2026-01-01');
ALTER TABLE addm ADD COLUMN later text; INSERT INTO addm VALUES (2, 2.5, 'x');
ALTER TABLE dropc DROP COLUMN gone; INSERT INTO dropc VALUES (6, 'v6'); DELETE FROM dropc WHERE id = 1;
-- answer dropc drop gone
ALTER TABLE renc RENAME amount TO cents; UPDATE renc SET v = 'new' WHERE id = 1; INSERT INTO renc VALUES (6, 'v6', 600);
ALTER TABLE renkey RENAME id TO item_id; INSERT INTO renkey VALUES (6, 'v6'), (7, 'v7'); DELETE FROM renkey WHERE item_id = 1;
ALTER TABLE widen ALTER id TYPE bigint, ALTER n TYPE bigint; INSERT INTO widen VALUES (6, 6), (3000000000, 1); UPDATE widen SET n = 5000000000 WHERE id = 1;
ALTER TABLE rescale ALTER total TYPE numeric(12,4); INSERT INTO rescale VALUES (6, 1.2345), (7, 2.5); DELETE FROM rescale WHERE id = 1;
ALTER TABLE unnull ALTER n DROP NOT NULL, ALTER d DROP NOT NULL; INSERT INTO unnull VALUES (6, NULL, NULL);
ALTER TABLE rekey DROP CONSTRAINT rekey_pkey, ADD PRIMARY KEY (id, tenant); INSERT INTO rekey VALUES (1, 2, 'other tenant');
-- phase crash
UPDATE orders SET qty = 500 WHERE id = 20; UPDATE orders SET qty = 501 WHERE id = 20; DELETE FROM orders WHERE id = 21;
INSERT INTO orders VALUES (50, 'short', 1, 1, NULL, '2026-04-01 00:00+00', NULL, true); DELETE FROM orders WHERE id = 50;
-- phase resnapshot
UPDATE orders SET qty = 600 WHERE id = 22; DELETE FROM orders WHERE id = 23;
