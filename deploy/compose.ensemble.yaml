# Three nodes that run ZooKeeper themselves, and nothing else. Your Kafka tables name your own brokers.
#
#   MILLRACE_SECRET=… docker compose -f deploy/compose.ensemble.yaml up --detach
#   curl 'http://localhost:8123/?user=default&password=default' --data-binary 'SELECT host_name FROM system.clusters'
#
# MILLRACE_SECRET is the password between the nodes. Give the same one to each later command. See docs/operate/deploy.md.
name: millrace-ensemble

x-environment: &environment
  MILLRACE_CONFIG_ZOOKEEPER__NODE__1__HOST: millrace1
  MILLRACE_CONFIG_ZOOKEEPER__NODE__2__HOST: millrace2
  MILLRACE_CONFIG_ZOOKEEPER__NODE__3__HOST: millrace3
  MILLRACE_CONFIG_ZOOKEEPER__SERVER_HEAP_SIZE: "268435456"
  # MiB for the process of the ZooKeeper server, which the node's heap leaves free
  MILLRACE_OTHER_MEMORY: "384"
  MILLRACE_CONFIG_INTERSERVER_HTTP_CREDENTIALS__USER: millrace
  MILLRACE_CONFIG_INTERSERVER_HTTP_CREDENTIALS__PASSWORD: ${MILLRACE_SECRET:?set it to a password between the nodes}
  CLICKHOUSE_USER: default
  CLICKHOUSE_PASSWORD: default

x-node: &node
  image: ${MILLRACE_IMAGE:-millrace:latest}
  read_only: true
  tmpfs: /tmp
  stop_grace_period: 40s
  restart: unless-stopped
  mem_limit: ${MILLRACE_MEMORY:-2g}
  healthcheck:
    test: [CMD, healthy]
    interval: 10s
    timeout: 5s
    start_period: 60s

services:
  # A node's name is its host's. It must stay the same, and so must the id of its server.
  millrace1:
    <<: *node
    # only here: two services that build the same image would conflict
    build:
      context: ..
      dockerfile: deploy/image/Containerfile
    hostname: millrace1
    ports: ["127.0.0.1:8123:8123", "127.0.0.1:9000:9000"]
    environment:
      <<: *environment
      MILLRACE_CONFIG_ZOOKEEPER__SERVER_ID: "1"
    volumes: ["millrace1:/var/lib/millrace"]

  millrace2:
    <<: *node
    hostname: millrace2
    ports: ["127.0.0.1:8124:8123", "127.0.0.1:9001:9000"]
    environment:
      <<: *environment
      MILLRACE_CONFIG_ZOOKEEPER__SERVER_ID: "2"
    volumes: ["millrace2:/var/lib/millrace"]

  millrace3:
    <<: *node
    hostname: millrace3
    ports: ["127.0.0.1:8125:8123", "127.0.0.1:9002:9000"]
    environment:
      <<: *environment
      MILLRACE_CONFIG_ZOOKEEPER__SERVER_ID: "3"
    volumes: ["millrace3:/var/lib/millrace"]

volumes:
  millrace1:
  millrace2:
  millrace3:
