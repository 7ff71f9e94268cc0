# The Helm chart in deploy/helm/millrace, rendered for those without Helm; docs/operate/deploy.md tells what to change. Do not edit it here:
#   mvn -Pquick -pl deploy/packages -am test -Dtest=HelmChartTest -Dsurefire.failIfNoSpecifiedTests=false -Dkubernetes.write=true
---
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: millrace
  labels:
    app.kubernetes.io/name: millrace
    app.kubernetes.io/instance: millrace
    app.kubernetes.io/version: "0.5.0"
spec:
  podSelector:
    matchLabels:
      app.kubernetes.io/name: millrace
      app.kubernetes.io/instance: millrace
  policyTypes: [Ingress]
  ingress:
    # the nodes among themselves
    - from:
        - podSelector:
            matchLabels:
              app.kubernetes.io/name: millrace
              app.kubernetes.io/instance: millrace
    # SQL
    - from:
        - podSelector: {}
      ports:
        - {port: http}
        - {port: native}
---
# Drained machines give up one node at a time; the next when that one is ready elsewhere.
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: millrace
  labels:
    app.kubernetes.io/name: millrace
    app.kubernetes.io/instance: millrace
    app.kubernetes.io/version: "0.5.0"
spec:
  maxUnavailable: 1
  # A node that crashes or is not ready serves nobody, and must not block the drain of its machine.
  unhealthyPodEvictionPolicy: AlwaysAllow
  selector:
    matchLabels:
      app.kubernetes.io/name: millrace
      app.kubernetes.io/instance: millrace
---
apiVersion: v1
kind: ConfigMap
metadata:
  name: millrace
  labels:
    app.kubernetes.io/name: millrace
    app.kubernetes.io/instance: millrace
    app.kubernetes.io/version: "0.5.0"
data:
  config.yaml: |
    display_name:
      '@from_env': POD_NAME
    http_port: 8123
    interserver_http_credentials:
      password:
        '@from_file': /run/secrets/millrace/interserver-password
      user: millrace
    interserver_http_host:
      '@from_env': POD_ADDRESS
    interserver_http_port: 9009
    listen_host: 0.0.0.0
    path: /var/lib/millrace
    rpc_port: 9100
    tcp_port: 9000
    users:
      default:
        password:
          '@from_file': /run/secrets/millrace/password
    zookeeper:
      node:
      - host: zookeeper
      root: /millrace
---
# For clients: the nodes that are ready, that is, have all rows.
apiVersion: v1
kind: Service
metadata:
  name: millrace
  labels:
    app.kubernetes.io/name: millrace
    app.kubernetes.io/instance: millrace
    app.kubernetes.io/version: "0.5.0"
spec:
  type: ClusterIP
  selector:
    app.kubernetes.io/name: millrace
    app.kubernetes.io/instance: millrace
  ports:
    - {name: http, port: 8123, targetPort: http}
    - {name: native, port: 9000, targetPort: native}
---
# For the nodes among themselves: each has a name, from the moment it starts.
apiVersion: v1
kind: Service
metadata:
  name: millrace-nodes
  labels:
    app.kubernetes.io/name: millrace
    app.kubernetes.io/instance: millrace
    app.kubernetes.io/version: "0.5.0"
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector:
    app.kubernetes.io/name: millrace
    app.kubernetes.io/instance: millrace
  ports:
    - {name: http, port: 8123, targetPort: http}
    - {name: native, port: 9000, targetPort: native}
    - {name: parts, port: 9009, targetPort: parts}
    - {name: admin, port: 9100, targetPort: admin}
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: millrace
  labels:
    app.kubernetes.io/name: millrace
    app.kubernetes.io/instance: millrace
    app.kubernetes.io/version: "0.5.0"
spec:
  serviceName: millrace-nodes
  replicas: 3
  # All start at once: after a blackout each may need rows that only another one has, and none would be ready alone.
  podManagementPolicy: Parallel
  updateStrategy:
    type: RollingUpdate
    # No pod is replaced while any other is not ready. Without the feature gate MaxUnavailableStatefulSet, Kubernetes drops this and waits only for
    # pods of a higher number: see that all are ready before an upgrade.
    rollingUpdate:
      maxUnavailable: 1
  selector:
    matchLabels:
      app.kubernetes.io/name: millrace
      app.kubernetes.io/instance: millrace
  template:
    metadata:
      labels:
        app.kubernetes.io/name: millrace
        app.kubernetes.io/instance: millrace
        app.kubernetes.io/version: "0.5.0"
        millrace.io/shard: "1"
      annotations:
        # a changed configuration restarts the nodes, one by one
        checksum/config: 3317af4465b886ddd6c1aac70f0518357b31ec1f2f0b00ef28fefdd4c5ff60bc
    spec:
      automountServiceAccountToken: false
      enableServiceLinks: false
      terminationGracePeriodSeconds: 90
      securityContext:
        runAsNonRoot: true
        runAsUser: 10001
        runAsGroup: 10001
        fsGroup: 10001
        fsGroupChangePolicy: OnRootMismatch
        seccompProfile:
          type: RuntimeDefault
      topologySpreadConstraints:
        -
          maxSkew: 1
          topologyKey: topology.kubernetes.io/zone
          whenUnsatisfiable: ScheduleAnyway
          labelSelector:
            matchLabels:
              app.kubernetes.io/name: millrace
              app.kubernetes.io/instance: millrace
              millrace.io/shard: "1"
        -
          maxSkew: 1
          topologyKey: kubernetes.io/hostname
          whenUnsatisfiable: ScheduleAnyway
          labelSelector:
            matchLabels:
              app.kubernetes.io/name: millrace
              app.kubernetes.io/instance: millrace
              millrace.io/shard: "1"
      containers:
        - name: millrace
          image: "millrace:0.5.0"
          imagePullPolicy: IfNotPresent
          args: [server, --config, /etc/millrace/config.yaml]
          env:
            - name: POD_NAME
              valueFrom:
                fieldRef:
                  fieldPath: metadata.name
            - name: POD_NAMESPACE
              valueFrom:
                fieldRef:
                  fieldPath: metadata.namespace
            # the same on whichever machine the pod comes back
            - name: POD_ADDRESS
              value: $(POD_NAME).millrace-nodes.$(POD_NAMESPACE).svc
          ports:
            - {name: http, containerPort: 8123}
            - {name: native, containerPort: 9000}
            - {name: parts, containerPort: 9009}
            - {name: admin, containerPort: 9100}
          # It answers as soon as it runs, also while ZooKeeper is not there yet: a restart would not help. A large data directory takes its time.
          startupProbe:
            httpGet: {path: /ping, port: http}
            periodSeconds: 2
            failureThreshold: 300
          livenessProbe:
            httpGet: {path: /ping, port: http}
            periodSeconds: 10
            timeoutSeconds: 5
            failureThreshold: 6
          # It is ready when it has all rows. Upgrades wait for that, too.
          readinessProbe:
            httpGet: {path: /ready, port: http}
            periodSeconds: 5
            timeoutSeconds: 5
            failureThreshold: 3
          lifecycle:
            preStop:
              exec:
                # The others take its work, and it answers for at least 5 s, until no service sends it clients. SIGTERM follows, also if the drain fails.
                command:
                  - sh
                  - -c
                  - >-
                    sleep 5 & MILLRACE_HEAP= MILLRACE_JAVA_OPTS= millrace admin drain
                    --timeout 30
                    --data-directory "/var/lib/millrace"; wait
          resources:
            limits:
              memory: 2Gi
            requests:
              cpu: "1"
              memory: 2Gi
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities:
              drop: [ALL]
          volumeMounts:
            - {name: data, mountPath: /var/lib/millrace}
            - {name: config, mountPath: /etc/millrace, readOnly: true}
            - {name: secrets, mountPath: /run/secrets/millrace, readOnly: true}
            - {name: tmp, mountPath: /tmp}
      volumes:
        - name: config
          configMap:
            name: millrace
        - name: secrets
          secret:
            secretName: millrace
            defaultMode: 0440
        - name: tmp
          emptyDir:
            sizeLimit: 64Mi
  volumeClaimTemplates:
    - metadata:
        name: data
      spec:
        accessModes: [ReadWriteOnce]
        resources:
          requests:
            storage: 100Gi
