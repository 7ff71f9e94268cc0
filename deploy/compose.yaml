# ClickHouse's streaming tutorial on three nodes of Millrace, with Kafka, ZooKeeper, a producer of events, Prometheus and Grafana:
#
#   docker compose -f deploy/compose.yaml up --detach
#   curl 'http://localhost:8123/?user=default&password=default' --data-binary 'SELECT count() FROM user_events'
#   docker compose -f deploy/compose.yaml down --volumes
#
# The first time, Millrace's image is built from these sources, which takes some minutes. See docs/operate/deploy.md.
name: millrace

x-image: &image
  image: ${MILLRACE_IMAGE:-millrace:latest}
  read_only: true

x-node: &node
  <<: *image
  tmpfs: /tmp
  stop_grace_period: 40s
  restart: unless-stopped
  mem_limit: ${MILLRACE_MEMORY:-1g}
  depends_on: [zookeeper, kafka]
  environment:
    MILLRACE_CONFIG_ZOOKEEPER__NODE__HOST: zookeeper
    CLICKHOUSE_USER: default
    CLICKHOUSE_PASSWORD: default
  # repeated here, because an OCI archive cannot store a health check
  healthcheck:
    test: [CMD, healthy]
    interval: 10s
    timeout: 5s
    start_period: 60s

services:
  # A node's name is its host's, and must stay the same.
  millrace1:
    <<: *node
    # only here: two services that build the same image would conflict
    build:
      context: ..
      dockerfile: deploy/image/Containerfile
    hostname: millrace1
    ports: ["127.0.0.1:8123:8123", "127.0.0.1:9000:9000"]
    volumes:
      - millrace1:/var/lib/millrace
      - &statements ./compose/create_tables.sql:/docker-entrypoint-initdb.d/create_tables.sql:ro

  millrace2:
    <<: *node
    hostname: millrace2
    ports: ["127.0.0.1:8124:8123", "127.0.0.1:9001:9000"]
    volumes:
      - millrace2:/var/lib/millrace
      - *statements

  millrace3:
    <<: *node
    hostname: millrace3
    ports: ["127.0.0.1:8125:8123", "127.0.0.1:9002:9000"]
    volumes:
      - millrace3:/var/lib/millrace
      - *statements

  # The tutorial's events, ten a second. Its kafka_producer.py, started outside, sends to the same topic by localhost:9092.
  producer:
    <<: *image
    tmpfs: /tmp:exec
    restart: on-failure
    depends_on: [kafka]
    environment:
      MILLRACE_HEAP: 64m
    command: [produce, --bootstrap, "kafka:29092", --kind, user, --partitions, "3", --rate, "10", --events, "1000000000"]

  kafka:
    image: apache/kafka:4.3.1
    hostname: kafka
    ports: ["127.0.0.1:9092:9092"]
    restart: unless-stopped
    volumes: ["kafka:/var/lib/kafka/data"]
    environment:
      KAFKA_NODE_ID: 1
      KAFKA_PROCESS_ROLES: broker,controller
      KAFKA_CONTROLLER_QUORUM_VOTERS: 1@kafka:29093
      KAFKA_CONTROLLER_LISTENER_NAMES: CONTROLLER
      KAFKA_LISTENERS: INSIDE://:29092,OUTSIDE://:9092,CONTROLLER://:29093
      KAFKA_ADVERTISED_LISTENERS: INSIDE://kafka:29092,OUTSIDE://localhost:9092
      KAFKA_LISTENER_SECURITY_PROTOCOL_MAP: INSIDE:PLAINTEXT,OUTSIDE:PLAINTEXT,CONTROLLER:PLAINTEXT
      KAFKA_INTER_BROKER_LISTENER_NAME: INSIDE
      KAFKA_LOG_DIRS: /var/lib/kafka/data
      KAFKA_NUM_PARTITIONS: 3
      KAFKA_OFFSETS_TOPIC_REPLICATION_FACTOR: 1
      KAFKA_TRANSACTION_STATE_LOG_REPLICATION_FACTOR: 1
      KAFKA_TRANSACTION_STATE_LOG_MIN_ISR: 1

  zookeeper:
    image: zookeeper:3.9
    hostname: zookeeper
    restart: unless-stopped
    volumes: ["zookeeper-data:/data", "zookeeper-log:/datalog"]
    environment:
      # hours between two cleanings; never, if it is not set
      ZOO_AUTOPURGE_PURGEINTERVAL: 1

  prometheus:
    image: prom/prometheus:v3.5.0
    hostname: prometheus
    ports: ["127.0.0.1:9090:9090"]
    restart: unless-stopped
    command: [--config.file=/etc/prometheus/prometheus.yaml, --storage.tsdb.path=/prometheus]
    volumes:
      - prometheus:/prometheus
      - ./monitoring/prometheus.yaml:/etc/prometheus/prometheus.yaml:ro
      - ./monitoring/alerts.yaml:/etc/prometheus/alerts.yaml:ro

  # Everybody may look at the dashboard; to change something, sign in as admin, password admin.
  grafana:
    image: grafana/grafana:12.0.2
    hostname: grafana
    ports: ["127.0.0.1:3000:3000"]
    restart: unless-stopped
    environment:
      GF_AUTH_ANONYMOUS_ENABLED: "true"
      GF_DASHBOARDS_DEFAULT_HOME_DASHBOARD_PATH: /etc/grafana/dashboards/millrace.json
    volumes:
      - grafana:/var/lib/grafana
      - ./monitoring/dashboard.json:/etc/grafana/dashboards/millrace.json:ro
      - ./compose/grafana-dashboards.yaml:/etc/grafana/provisioning/dashboards/millrace.yaml:ro
      - ./compose/grafana-datasources.yaml:/etc/grafana/provisioning/datasources/millrace.yaml:ro

volumes:
  millrace1:
  millrace2:
  millrace3:
  kafka:
  zookeeper-data:
  zookeeper-log:
  prometheus:
  grafana:
