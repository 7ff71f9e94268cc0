SELECT
    toUInt32(a % 100 * (a % 7)) AS site,
    toDate('2026-01-01') + b % 20 AS day,
    intHash64(intDiv(number, 3) % 400000) AS visitor,
    toDateTime('2026-01-01 00:00:00') + b % 2000000 AS time,
    toInt64(b) AS id,
    toInt32(intHash32(a % 300000)) AS address,
    toInt16(if(a % 97 = 0, b % 20, 0)) AS campaign,
    toInt16(b % 11 = 0) AS flag,
    toUInt16(300 + b % 1500) AS width,
    toUInt8(a % 13) AS kind,
    b % 100000 / 100 AS amount,
    toLowCardinality(['click', 'view', 'buy', 'scroll'][1 + a % 4]) AS action,
    CAST(1 + a % 3, 'Enum8(\'low\' = 1, \'middle\' = 2, \'high\' = 3)') AS level,
    if(a % 9 = 0, concat('some words ', toString(b % 200000)), '') AS phrase,
    if(b % 19 = 0, concat('model ', toString(a % 50)), '') AS model,
    if(b % 5 = 0, '', concat(if(a % 2, 'http://www.', 'https://'), 'host', toString(a % 30), '.example/page/', toString(b % 500000))) AS url,
    concat('/item/', toString(b % 900)) AS path
FROM (SELECT number, intHash64(number) AS a, intHash64(a) AS b FROM numbers({rows}))
