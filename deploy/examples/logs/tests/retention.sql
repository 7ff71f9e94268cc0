-- Adds lines that arrived some days ago, shows which of them the TTL keeps, and removes them for the other tests.
INSERT INTO logs.lines (service, level, message, received)
SELECT 'probe', level, concat(toString(days), ' days old'), now() - days * 86400
FROM (SELECT arrayJoin(['debug', 'info']) AS level, arrayJoin([2, 4, 29, 31]) AS days);

ALTER TABLE logs.lines MATERIALIZE TTL;

SELECT level, message FROM logs.lines WHERE service = 'probe' ORDER BY level, received DESC;

DELETE FROM logs.lines WHERE service = 'probe';
