apiVersion: v2
name: millrace
description: Takes messages from Kafka into replicated tables, exactly once
type: application
# The chart's own version.
version: 0.5.0
# The release of Millrace, which is also the image's tag unless image.tag says another.
appVersion: "0.5.0"
kubeVersion: ">=1.27.0-0"
keywords: [kafka, clickhouse, ingestion, sql]
