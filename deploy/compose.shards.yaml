# The cluster of compose.yaml as two shards of two nodes, without Prometheus and Grafana:
#
#   docker compose -f deploy/compose.shards.yaml up --detach
#   curl 'http://localhost:8123/?user=default&password=default' --data-binary 'SELECT _shard_num, count() FROM all_user_events GROUP BY 1'
#   docker compose -f deploy/compose.shards.yaml down --volumes
name: millrace-shards

x-environment: &environment
  MILLRACE_CONFIG_ZOOKEEPER__NODE__HOST: zookeeper
  CLICKHOUSE_USER: default
  CLICKHOUSE_PASSWORD: default

x-node: &node
  image: ${MILLRACE_IMAGE:-millrace:latest}
  read_only: true
  tmpfs: /tmp
  stop_grace_period: 40s
  restart: unless-stopped
  mem_limit: ${MILLRACE_MEMORY:-1g}
  depends_on: [zookeeper, kafka]
  healthcheck:
    test: [CMD, healthy]
    interval: 10s
    timeout: 5s
    start_period: 60s

services:
  # A node's name is its host's. It must stay the same, and so must its shard.
  millrace1:
    <<: *node
    # only here: two services that build the same image would conflict
    build:
      context: ..
      dockerfile: deploy/image/Containerfile
    hostname: millrace1
    environment:
      <<: *environment
      MILLRACE_CONFIG_MACROS__SHARD: "01"
    ports: ["127.0.0.1:8123:8123", "127.0.0.1:9000:9000"]
    volumes:
      - millrace1:/var/lib/millrace
      - &tables ./compose/create_tables.sql:/docker-entrypoint-initdb.d/create_tables.sql:ro
      - &distributed ./compose/read_all_shards.sql:/docker-entrypoint-initdb.d/read_all_shards.sql:ro

  millrace2:
    <<: *node
    hostname: millrace2
    environment:
      <<: *environment
      MILLRACE_CONFIG_MACROS__SHARD: "01"
    ports: ["127.0.0.1:8124:8123", "127.0.0.1:9001:9000"]
    volumes:
      - millrace2:/var/lib/millrace
      - *tables
      - *distributed

  millrace3:
    <<: *node
    hostname: millrace3
    environment:
      <<: *environment
      MILLRACE_CONFIG_MACROS__SHARD: "02"
    ports: ["127.0.0.1:8125:8123", "127.0.0.1:9002:9000"]
    volumes:
      - millrace3:/var/lib/millrace
      - *tables
      - *distributed

  millrace4:
    <<: *node
    hostname: millrace4
    environment:
      <<: *environment
      MILLRACE_CONFIG_MACROS__SHARD: "02"
    ports: ["127.0.0.1:8126:8123", "127.0.0.1:9003:9000"]
    volumes:
      - millrace4:/var/lib/millrace
      - *tables
      - *distributed

  producer:
    extends: {file: compose.yaml, service: producer}

  kafka:
    extends: {file: compose.yaml, service: kafka}

  zookeeper:
    extends: {file: compose.yaml, service: zookeeper}

volumes:
  millrace1:
  millrace2:
  millrace3:
  millrace4:
  kafka:
  zookeeper-data:
  zookeeper-log:
