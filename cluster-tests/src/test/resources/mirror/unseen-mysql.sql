-- Invented data, and the changes of MySQL that Debezium's messages do not show. The marks are those of unseen-postgresql.sql.
-- phase snapshot
CREATE TABLE calm (id int PRIMARY KEY, a int, b int);
INSERT INTO calm WITH RECURSIVE n (i) AS (SELECT 1 UNION ALL SELECT i + 1 FROM n WHERE i < 300) SELECT i, i, 10 * i FROM n;
CREATE TABLE unlogged (name varchar(20), n int, kind enum('z', 'a'), doc json, at time(6), f float, flag bit(1), PRIMARY KEY (name, n, kind));
INSERT INTO unlogged SELECT elt(1 + id % 4, 'a', 'B', 'é', 'it''s \\'), id, 1 + id % 2, '{"a": [1, 2.5]}', '-01:00:00.5', 0.25, 1 FROM calm;
CREATE TABLE owners (id int PRIMARY KEY);
CREATE TABLE cascaded (id binary(16) PRIMARY KEY, owner int, FOREIGN KEY (owner) REFERENCES owners (id) ON DELETE CASCADE);
INSERT INTO owners VALUES (1), (2);
INSERT INTO cascaded SELECT unhex(left(sha2(id, 256), 32)), 1 + id % 2 FROM calm;
CREATE TABLE coarser (id bigint PRIMARY KEY, at datetime(3), day date);
INSERT INTO coarser SELECT id, '2026-01-01 10:00:00.6', '2026-01-01' FROM calm;
CREATE TABLE swapped LIKE calm; CREATE TABLE added LIKE calm; CREATE TABLE renamed_column LIKE calm; CREATE TABLE vanished LIKE calm;
INSERT INTO swapped SELECT * FROM calm; INSERT INTO added SELECT * FROM calm; INSERT INTO renamed_column SELECT * FROM calm; INSERT INTO vanished SELECT * FROM calm;
CREATE TABLE odd (id int PRIMARY KEY, big bigint unsigned, day date);
INSERT INTO odd VALUES (1, 1, '2026-01-01');
-- phase migrate
UPDATE unlogged SET f = 0.5 WHERE n > 290;
SET sql_log_bin = 0; DELETE FROM unlogged WHERE n <= 100; UPDATE unlogged SET name = 'A' WHERE n = 200; UPDATE unlogged SET doc = '[]' WHERE n = 201; SET sql_log_bin = 1;
DELETE FROM owners WHERE id = 1;
ALTER TABLE coarser MODIFY at datetime;
CREATE TABLE _swapped_new LIKE swapped; INSERT INTO _swapped_new SELECT id, b, a FROM swapped WHERE id > 10;
RENAME TABLE swapped TO _swapped_old, _swapped_new TO swapped; DROP TABLE _swapped_old;
ALTER TABLE added ADD fee decimal(6,2) NOT NULL DEFAULT 1.5;
ALTER TABLE renamed_column RENAME COLUMN a TO c;
DROP TABLE vanished;
SET sql_mode = ''; INSERT INTO odd VALUES (2, 2, '0000-00-00');
-- differs unlogged cascaded coarser swapped added renamed_column
-- gone vanished _swapped_new
-- note cascaded the foreign key cascaded_ibfk_1
-- note odd bigint.unsigned.handling.mode = precise
-- note odd Column day cannot stay equal where id = 2
-- phase later
UPDATE added SET b = -1 WHERE id = 1; UPDATE renamed_column SET c = -1 WHERE id = 1; UPDATE swapped SET b = -1 WHERE id = 11; DELETE FROM coarser WHERE id = 1;
