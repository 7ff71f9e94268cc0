# The nodes of each shard. A node is a pod with a volume, and has all rows of its shard.
replicas: 3

# Each shard is a StatefulSet, and has a part of the rows. More shards leave the running pods alone. Before you lower the number, empty the
# last shards: see docs/operate/deploy.md.
shards: 1
# An upgrade to fewer shards is refused, unless this repeats their new number.
shrinkTo: 0

image:
  # The image in your registry. See docs/operate/deploy.md for how to build it.
  repository: millrace
  # The chart's appVersion if empty.
  tag: ""
  pullPolicy: IfNotPresent
  pullSecrets: []

# Without nodes here, the pods run ZooKeeper themselves, and a single pod uses its embedded one.
zookeeper:
  # Each release that shares the ensemble needs its own, such as --set zookeeper.root=/millrace-staging. Choose it at the install, and keep it.
  root: /millrace
  # An outside ensemble. It may come up later than the pods do.
  # - {host: zookeeper-0.zookeeper, port: 2181}
  nodes: []
  # How many pods of the first shard run a server. With 0 it is three, or one if there are fewer than three replicas, and upgrades keep
  # that number. Set it for tools that render the chart without cluster access. To change it, see docs/operate/zookeeper.md.
  servers: 0

# Extra configuration (see docs/reference/configuration.md). It overrides the chart's own. A value that is a secret is
# read from the Secret below:
#   kafka:
#     security_protocol: sasl_ssl
#     sasl_mechanisms: SCRAM-SHA-512
#     sasl_username: ingest
#     sasl_password: {"@from_file": /run/secrets/millrace/kafka-password}
# Backups belong in S3 (see docs/operate/backups.md); a pod's directory is lost with its volume:
#   backups:
#     schedule: {to: "S3('https://my-bucket.s3.eu-central-1.amazonaws.com/millrace')", at: "03:00"}
#   s3:
#     backups: {endpoint: "https://my-bucket.s3.eu-central-1.amazonaws.com/millrace"}
config: {}

# One Secret, whose keys are files in /run/secrets/millrace: "password" for the user default, and "interserver-password" for
# part transfer between nodes.
secret:
  # An existing Secret. The chart creates one if this is empty.
  existing: ""
  # Contents of the chart's Secret. Missing passwords are generated and kept across upgrades. Tools that render the chart without
  # cluster access ("helm template", Argo CD) generate new ones each time, so nodes reject each other. Then set them here, or use an existing Secret.
  data: {}

# TLS at all ports: a Secret in cert-manager's format, with tls.crt, tls.key and ca.crt, for the names *.RELEASE-nodes.NAMESPACE.svc and RELEASE. New
# certificates are loaded without a restart.
certificates:
  secret: ""
  # false also keeps the plain ports open. A running cluster needs this until all its nodes have certificates.
  required: true

# An upgrade that changes these is refused, because a StatefulSet's volume claim is immutable. To grow, patch the PersistentVolumeClaims,
# delete the StatefulSets with --cascade=orphan, and upgrade: see docs/operate/deploy.md.
storage:
  size: 100Gi
  # The cluster's default if empty. Rows are on every node of a shard, so local disks are enough, and faster than network disks.
  className: ""
  # ReadWriteOncePod keeps other pods from mounting the volume, if the driver supports it.
  accessMode: ReadWriteOnce

# The heap follows from the memory: two thirds of what remains after 256Mi, and after another 384Mi in a shard that runs
# ZooKeeper. There is no CPU limit, to avoid throttling.
resources:
  requests:
    cpu: "1"
    memory: 2Gi
  limits:
    memory: 2Gi

# More options of the JVM.
javaOptions: ""

# Further environment of the container, as in a pod.
env: []

# The pods' account, by which a cloud gives them a role for S3 or MSK.
serviceAccount:
  create: false
  # If empty: the name of the first StatefulSet with create, and otherwise the namespace's default account.
  name: ""
  # Of the account that the chart creates, such as eks.amazonaws.com/role-arn.
  annotations: {}

# A load balancer that polls /ready needs time to notice a shutdown: set config.shutdown_handover.
service:
  type: ClusterIP
  annotations: {}

# Who may reach the pods. Nodes always reach each other.
networkPolicy:
  enabled: true
  # Who may send SQL and read /metrics: peers as in a NetworkPolicy, such as Prometheus in its own namespace. Empty: all pods of this namespace.
  clients: []

# The nodes of each shard spread over zones and machines where possible.
topologySpreadConstraints:
  - {maxSkew: 1, topologyKey: topology.kubernetes.io/zone, whenUnsatisfiable: ScheduleAnyway}
  - {maxSkew: 1, topologyKey: kubernetes.io/hostname, whenUnsatisfiable: ScheduleAnyway}
nodeSelector: {}
tolerations: []
affinity: {}
priorityClassName: ""
podAnnotations: {}
podLabels: {}

# Until kill -9. Up to a third of it is for the drain, and the rest for the node to stop.
terminationGracePeriodSeconds: 90
