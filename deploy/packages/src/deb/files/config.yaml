# This machine's node of Millrace. Files in conf.d/ are merged into it, later names win. /usr/share/millrace/conf/config.yaml has more examples.

# The node's name in the cluster. It must never change. Default: the host name.
#display_name: node1

path: /var/lib/millrace

# Local connections only. In a cluster, use 0.0.0.0 or an address that the other nodes can reach.
listen_host: 127.0.0.1

# Without a password the node rejects remote clients.
#users:
#  default:
#    password: PASSWORD

# The ensemble that the nodes of a cluster share. Without it the node starts an embedded ZooKeeper and runs alone.
# With server_id the node also runs that server of the list. Leave it out for an outside ensemble.
#zookeeper:
#  server_id: 1
#  node:
#    - {host: node1.example, port: 2181}
#    - {host: node2.example, port: 2181}
#    - {host: node3.example, port: 2181}

# A backup each night. For a directory outside /var/lib/millrace, also set ReadWritePaths with 'systemctl edit millrace'.
#backups:
#  allowed_path: /mnt/backups
#  schedule: {to: "File('nightly')", at: "03:00", keep: 7}

# The log is rotated at 'size', and 'count' old files are kept.
logger:
  log: /var/log/millrace/millrace.log
  size: 100M
  count: 10
