-- Reads the newest metadata file of the Iceberg table, as another engine would. Its snapshot must have each order once.
SELECT toInt64(summary['total-records']) - toInt64OrZero(summary['total-position-deletes']) AS orders
FROM (
    SELECT JSONExtract(json, 'snapshots', -1, 'summary', 'Map(String, String)') AS summary
    FROM file('lake/*/metadata/v*.metadata.json', JSONAsString)
    ORDER BY JSONExtractInt(json, 'last-sequence-number') DESC LIMIT 1
)
