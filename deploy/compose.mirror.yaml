# A mirror of PostgreSQL on one node of Millrace, through Kafka and Debezium:
#
#   docker compose -f deploy/compose.mirror.yaml up --detach
#   docker compose -f deploy/compose.mirror.yaml exec postgres psql -U postgres -c 'UPDATE orders SET total = 0 WHERE id = 1'
#   curl 'http://localhost:8123/?user=default&password=default' --data-binary 'SELECT * FROM shop.orders WHERE id = 1'
#   docker compose -f deploy/compose.mirror.yaml down --volumes
#
# The first time, Millrace's image is built from these sources, which takes some minutes. See docs/kafka/mirrors.md.
name: millrace-mirror

services:
  millrace:
    image: ${MILLRACE_IMAGE:-millrace:latest}
    build:
      context: ..
      dockerfile: deploy/image/Containerfile
    hostname: millrace
    read_only: true
    tmpfs: /tmp
    stop_grace_period: 40s
    restart: unless-stopped
    mem_limit: ${MILLRACE_MEMORY:-1g}
    ports: ["127.0.0.1:8123:8123", "127.0.0.1:9000:9000"]
    # CREATE DATABASE asks the broker.
    depends_on:
      kafka: {condition: service_healthy}
    environment:
      CLICKHOUSE_USER: default
      CLICKHOUSE_PASSWORD: default
    volumes:
      - millrace:/var/lib/millrace
      - ./compose/mirror/create_mirror.sql:/docker-entrypoint-initdb.d/create_mirror.sql:ro

  postgres:
    image: postgres:17
    hostname: postgres
    command: [postgres, -c, wal_level=logical]
    restart: unless-stopped
    environment:
      POSTGRES_PASSWORD: postgres
    volumes:
      - postgres:/var/lib/postgresql/data
      - ./compose/mirror/shop.sql:/docker-entrypoint-initdb.d/shop.sql:ro

  kafka:
    extends: {file: compose.yaml, service: kafka}
    healthcheck:
      test: [CMD, /opt/kafka/bin/kafka-topics.sh, --bootstrap-server, "kafka:29092", --list]
      interval: 10s
      timeout: 10s
      start_period: 60s

  connect:
    # Later versions are only in another registry, which Debezium's documentation names. DEBEZIUM_IMAGE chooses one.
    image: ${DEBEZIUM_IMAGE:-debezium/connect:3.0.0.Final}
    hostname: connect
    restart: unless-stopped
    depends_on:
      kafka: {condition: service_healthy}
    environment:
      BOOTSTRAP_SERVERS: kafka:29092
      GROUP_ID: connect
      CONFIG_STORAGE_TOPIC: connect-configs
      OFFSET_STORAGE_TOPIC: connect-offsets
      STATUS_STORAGE_TOPIC: connect-statuses

  # Starts the connector, as soon as Kafka Connect and PostgreSQL answer.
  connector:
    image: curlimages/curl:8.11.1
    depends_on: [connect, postgres]
    volumes: ["./compose/mirror/connector.json:/connector.json:ro"]
    command: [--fail, --silent, --show-error, --retry, "60", --retry-delay, "3", --retry-all-errors, --request, PUT,
      --json, "@/connector.json", "http://connect:8083/connectors/shop/config"]

volumes:
  millrace:
  postgres:
  kafka:
