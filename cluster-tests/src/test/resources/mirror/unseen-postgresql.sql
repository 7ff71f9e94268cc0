-- Invented data, and the changes of PostgreSQL that Debezium's messages do not show. Each has a table of its own.
-- "-- differs TABLES" names those that a verification must find after the phase "migrate", and that a repair must mend.
-- "-- note TABLE TEXT" is a part of a note that the table must have. "-- gone TABLES" names those that the source no longer has.
-- phase snapshot
CREATE FUNCTION noise(n int) RETURNS text LANGUAGE sql AS $$ SELECT string_agg(md5(i::text), '') FROM generate_series(1, n) i $$;
CREATE TYPE mood AS ENUM ('sad', 'ok');
CREATE TYPE pair AS (a int, b text);
CREATE DOMAIN price AS numeric(8,2);
CREATE TABLE calm (id int PRIMARY KEY, a int, b int);
INSERT INTO calm SELECT i, i, 10 * i FROM generate_series(1, 300) i;
DO $$ DECLARE name text; BEGIN
  FOREACH name IN ARRAY '{computed,widened,readded,swapped,replaced,django,rails,sums,added,dropped,renamed_column,rekeyed,vanished,renamed,recreated,emptied}'::text[] LOOP
    EXECUTE format('CREATE TABLE %I (LIKE calm INCLUDING ALL); INSERT INTO %1$I SELECT * FROM calm', name);
  END LOOP;
END $$;
CREATE TABLE labels (id uuid PRIMARY KEY, m mood, p price);
INSERT INTO labels SELECT md5(i::text)::uuid, CASE WHEN i % 2 = 0 THEN 'sad' ELSE 'ok' END::mood, i FROM generate_series(1, 300) i;
CREATE TABLE coarser (day date, n bigint, at timestamptz(6), PRIMARY KEY (day, n));
INSERT INTO coarser SELECT '2026-01-01'::date + i % 3, i, '2026-01-01 10:00:00.6+00' FROM generate_series(1, 300) i;
CREATE TABLE padded (name text COLLATE "und-x-icu" PRIMARY KEY, code char(8));
INSERT INTO padded SELECT (ARRAY['a', 'B', 'é', E'it''s \\'])[1 + i % 4] || i, 'c' FROM generate_series(1, 300) i;
CREATE UNLOGGED TABLE unlogged (key bytea PRIMARY KEY, v int);
INSERT INTO unlogged SELECT decode(md5(i::text), 'hex'), i FROM generate_series(1, 300) i;
CREATE TABLE parent (id int PRIMARY KEY, v int);
CREATE TABLE child (PRIMARY KEY (id)) INHERITS (parent);
INSERT INTO child VALUES (1, 1), (2, 2);
CREATE TABLE parted (id int PRIMARY KEY, v int) PARTITION BY RANGE (id);
CREATE TABLE parted_1 PARTITION OF parted FOR VALUES FROM (0) TO (1000);
CREATE TABLE parted_2 PARTITION OF parted FOR VALUES FROM (1000) TO (2000);
INSERT INTO parted SELECT i, i FROM generate_series(1, 1200) i;
CREATE TABLE vectors (id int PRIMARY KEY, views int, weights float8[]);
INSERT INTO vectors SELECT i, 0, (SELECT array_agg(sin(j)) FROM generate_series(1, 2000) j) FROM generate_series(1, 3) i;
CREATE TABLE by_index (id int PRIMARY KEY, code int NOT NULL UNIQUE);
INSERT INTO by_index VALUES (0, 10), (1, 11), (2, 12);
ALTER TABLE by_index REPLICA IDENTITY USING INDEX by_index_code_key;
CREATE TABLE odd (id int PRIMARY KEY, qty int, twice int GENERATED ALWAYS AS (2 * qty) STORED, grid int[], n numeric, p pair);
INSERT INTO odd (id, qty, grid, n, p) VALUES (1, 1, '{1}', 1.50, (1, 'a')), (2, 2, '{{1,2},{3,4}}', 'NaN', NULL);
CREATE TABLE partial (email text NOT NULL, active bool);
CREATE UNIQUE INDEX ON partial (email) WHERE active;
ALTER TABLE partial REPLICA IDENTITY FULL;
INSERT INTO partial VALUES ('a', false), ('a', false), ('b', true);
CREATE TABLE asked (id int PRIMARY KEY, amount int, gone int);
INSERT INTO asked VALUES (1, 1, 1), (2, 2, 2);
-- phase migrate
ALTER TABLE computed ALTER a TYPE int USING a + 1;
ALTER TABLE widened ALTER a TYPE bigint USING a * 10000000000;
ALTER TABLE readded DROP b, ADD b int;
ALTER TABLE swapped RENAME a TO c; ALTER TABLE swapped RENAME b TO a; ALTER TABLE swapped RENAME c TO b;
ALTER TABLE replaced DROP a; ALTER TABLE replaced RENAME b TO a;
BEGIN; ALTER TABLE django ADD n int DEFAULT 5; ALTER TABLE django ALTER n DROP DEFAULT; COMMIT; UPDATE django SET a = 0 WHERE id = 1;
BEGIN; ALTER TABLE rails ADD plan text; ALTER TABLE rails ALTER plan SET DEFAULT 'free'; COMMIT; UPDATE rails SET a = 0 WHERE id = 1;
ALTER TABLE sums ADD tags int[] DEFAULT '{1,2}', ADD seconds int DEFAULT 60 * 60; UPDATE sums SET a = 0 WHERE id = 1;
ALTER TABLE added ADD at timestamp(3) NOT NULL DEFAULT '2026-01-01 10:00:00.5', ADD fee numeric(6,2);
ALTER TABLE dropped DROP a;
ALTER TABLE renamed_column RENAME a TO c;
ALTER TABLE rekeyed DROP CONSTRAINT rekeyed_pkey, ADD PRIMARY KEY (id, b);
DROP TABLE vanished;
ALTER TABLE renamed RENAME TO christened;
BEGIN; DROP TABLE recreated; CREATE TABLE recreated (LIKE calm INCLUDING ALL); INSERT INTO recreated VALUES (7, 7, 7); COMMIT;
BEGIN; DROP TABLE emptied; CREATE TABLE emptied (LIKE calm INCLUDING ALL); COMMIT;
ALTER TYPE mood RENAME VALUE 'sad' TO 'blue';
ALTER TABLE coarser ALTER at TYPE timestamptz(0);
ALTER TABLE padded ALTER code TYPE varchar;
DELETE FROM unlogged WHERE v <= 100; UPDATE unlogged SET v = 0 WHERE v > 290; INSERT INTO unlogged VALUES ('\x00ff27', 1);
UPDATE child SET v = 9;
UPDATE parted SET v = 0 WHERE id = 1100; ALTER TABLE parted DETACH PARTITION parted_1;
UPDATE vectors SET views = 1 WHERE id = 1;
DELETE FROM by_index WHERE id = 1;
UPDATE odd SET qty = 5;
ALTER TABLE asked RENAME amount TO cents; ALTER TABLE asked DROP gone; ALTER TABLE asked ADD stock int NOT NULL DEFAULT 5; ALTER TABLE asked ALTER stock DROP DEFAULT;
UPDATE asked SET cents = 9 WHERE id = 1;
-- differs computed widened readded swapped replaced django rails sums added dropped renamed_column rekeyed recreated emptied
-- differs labels coarser padded unlogged parent parted vectors by_index
-- gone vanished renamed
-- note unlogged ALTER TABLE public.unlogged SET LOGGED
-- note parent inherit
-- note parted publish_via_partition_root
-- note vectors ALTER TABLE public.vectors REPLICA IDENTITY FULL
-- note by_index ALTER TABLE public.by_index REPLICA IDENTITY FULL
-- note odd Column twice is generated
-- note odd Column grid cannot stay equal where id = 2
-- note odd Column n cannot stay equal where id = 2
-- note odd does not send a composite type
-- phase later
UPDATE computed SET b = -1 WHERE id = 1; UPDATE widened SET b = -1 WHERE id = 1; UPDATE swapped SET b = -1 WHERE id = 1; UPDATE replaced SET a = -1 WHERE id = 1;
UPDATE added SET fee = 1.5 WHERE id = 1; UPDATE dropped SET b = -1 WHERE id = 1; UPDATE renamed_column SET c = -1 WHERE id = 1; UPDATE readded SET b = -1 WHERE id = 1;
INSERT INTO rekeyed VALUES (1, 1, -1); INSERT INTO emptied VALUES (1, 1, 1); DELETE FROM labels WHERE p = 2; TRUNCATE coarser;
