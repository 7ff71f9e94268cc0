# A node of Millrace. Start it with: bin/millrace server --config conf/config.yaml
# Further files in conf.d/ beside this one are merged into it, later names win. XML with the same tree works too.

# Name of this node in the cluster; the host name if it is not set.
#display_name: node1

# Where the node keeps its data.
path: ./millrace-data/node

# The HTTP interface (SQL), the transfer of parts between nodes, the admin RPC.
listen_host: 127.0.0.1
http_port: 8123
interserver_http_port: 9009
#interserver_http_host: this-host.example
rpc_port: 9100
# The native protocol (clickhouse-client, Grafana). If this is not set, the node takes port 9000 when it is free.
#tcp_port: 9000

# The ensemble that the nodes of a cluster share. Without it the node starts an embedded ZooKeeper and runs alone.
# With server_id the node also runs that server of the list. Leave it out for an outside ensemble.
#zookeeper:
#  server_id: 1
#  root: /millrace
#  session_timeout_ms: 10000
#  node:
#    - host: node1.example
#      port: 2181

# What {shard} and {replica} mean in engine arguments. Nodes with the same shard hold the same rows.
#macros:
#  shard: "01"
#  replica: node1

# Settings of the Kafka client for all Kafka tables, by librdkafka's names.
#kafka:
#  security_protocol: sasl_ssl
#  sasl_mechanisms: PLAIN
#  sasl_username: username
#  sasl_password: password

# Logs go to standard error unless a file is set.
logger:
  level: information
  #log: /var/log/millrace/millrace.log

# Memory for uncompressed blocks of parts, in bytes. The default follows the size of the machine.
#block_cache_size: 67108864

# Default time zone of DateTime columns.
timezone: UTC

# Users and passwords. Without the section: user 'default' without a password, for this machine only.
#users:
#  default:
#    password: secret

