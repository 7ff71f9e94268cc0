{{- $name := include "millrace.name" . }}
{{- range $shard := untilStep 1 (int (add1 (include "millrace.shards" .))) 1 }}
{{- with $ }}
{{- /* The first shard has the name, selector and macro of a release without shards, so that such a release can grow. */}}
{{- $isLater := gt $shard 1 }}
{{- $macro := printf "%02d" $shard }}
{{- if $isLater }}
{{- if eq $macro (toString (dig "macros" "shard" "" .Values.config)) }}
{{- fail (printf "config.macros.shard names the first shard, and must not be %s, which the chart gives to shard %d" $macro $shard) }}
{{- end }}
---
{{- end }}
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: {{ $name }}{{ if $isLater }}-shard{{ $shard }}{{ end }}
  labels:
    {{- include "millrace.labels" . | nindent 4 }}
  {{- if $isLater }}
  annotations:
    # A rollback to fewer shards renders nothing, so the chart cannot refuse it. It must leave this shard running.
    helm.sh/resource-policy: keep
  {{- end }}
spec:
  serviceName: {{ $name }}-nodes
  replicas: {{ .Values.replicas }}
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
      {{- include "millrace.selector" . | nindent 6 }}
      {{- if $isLater }}
      millrace.io/shard: "{{ $shard }}"
      {{- end }}
  template:
    metadata:
      labels:
        {{- include "millrace.labels" . | nindent 8 }}
        millrace.io/shard: "{{ $shard }}"
        {{- with .Values.podLabels }}
        {{- toYaml . | nindent 8 }}
        {{- end }}
      annotations:
        # a changed configuration restarts the nodes, one by one
        checksum/config: {{ include "millrace.config" . | sha256sum }}
        {{- with .Values.podAnnotations }}
        {{- toYaml . | nindent 8 }}
        {{- end }}
    spec:
      {{- with include "millrace.serviceAccount" . }}
      serviceAccountName: {{ . | quote }}
      {{- end }}
      automountServiceAccountToken: false
      enableServiceLinks: false
      terminationGracePeriodSeconds: {{ .Values.terminationGracePeriodSeconds }}
      {{- with .Values.image.pullSecrets }}
      imagePullSecrets:
        {{- toYaml . | nindent 8 }}
      {{- end }}
      {{- with .Values.priorityClassName }}
      priorityClassName: {{ . }}
      {{- end }}
      securityContext:
        runAsNonRoot: true
        runAsUser: 10001
        runAsGroup: 10001
        fsGroup: 10001
        fsGroupChangePolicy: OnRootMismatch
        seccompProfile:
          type: RuntimeDefault
      {{- with .Values.topologySpreadConstraints }}
      topologySpreadConstraints:
        {{- range . }}
        - {{- toYaml . | nindent 10 }}
          {{- if not .labelSelector }}
          labelSelector:
            matchLabels:
              {{- include "millrace.selector" $ | nindent 14 }}
              millrace.io/shard: "{{ $shard }}"
          {{- end }}
        {{- end }}
      {{- end }}
      {{- with .Values.nodeSelector }}
      nodeSelector:
        {{- toYaml . | nindent 8 }}
      {{- end }}
      {{- with .Values.tolerations }}
      tolerations:
        {{- toYaml . | nindent 8 }}
      {{- end }}
      {{- with .Values.affinity }}
      affinity:
        {{- toYaml . | nindent 8 }}
      {{- end }}
      containers:
        - name: millrace
          image: "{{ .Values.image.repository }}:{{ .Values.image.tag | default .Chart.AppVersion }}"
          imagePullPolicy: {{ .Values.image.pullPolicy }}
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
              value: $(POD_NAME).{{ $name }}-nodes.$(POD_NAMESPACE).svc
            {{- if and (include "millrace.servers" .) (not $isLater) }}
            # MiB for the process of the ZooKeeper server
            - name: MILLRACE_OTHER_MEMORY
              value: "384"
            {{- end }}
            {{- with .Values.javaOptions }}
            - name: MILLRACE_JAVA_OPTS
              value: {{ . | quote }}
            {{- end }}
            {{- with .Values.env }}
            {{- toYaml . | nindent 12 }}
            {{- end }}
            {{- if $isLater }}
            - name: MILLRACE_CONFIG_MACROS__SHARD
              value: {{ $macro | quote }}
            {{- end }}
          ports:
            {{- if include "millrace.plain" . }}
            - {name: http, containerPort: 8123}
            - {name: native, containerPort: 9000}
            - {name: parts, containerPort: 9009}
            {{- end }}
            {{- if .Values.certificates.secret }}
            - {name: https, containerPort: 8443}
            - {name: native-tls, containerPort: 9440}
            - {name: parts-tls, containerPort: 9010}
            {{- end }}
            - {name: admin, containerPort: 9100}
            {{- if and (include "millrace.servers" .) (not $isLater) }}
            - {name: zk-client, containerPort: 2181}
            - {name: zk-quorum, containerPort: 2182}
            - {name: zk-election, containerPort: 2183}
            {{- end }}
          # It answers as soon as it runs, also while ZooKeeper is not there yet: a restart would not help. A large data directory takes its time.
          startupProbe:
            httpGet: {path: /ping, {{ include "millrace.probe" . }}}
            periodSeconds: 2
            failureThreshold: 300
          livenessProbe:
            httpGet: {path: /ping, {{ include "millrace.probe" . }}}
            periodSeconds: 10
            timeoutSeconds: 5
            failureThreshold: 6
          # It is ready when it has all rows. Upgrades wait for that, too.
          readinessProbe:
            httpGet: {path: /ready, {{ include "millrace.probe" . }}}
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
                    --timeout {{ div $.Values.terminationGracePeriodSeconds 3 | max 1 | min 3600 }}
                    --data-directory {{ $.Values.config.path | default "/var/lib/millrace" | quote }}; wait
          resources:
            {{- toYaml .Values.resources | nindent 12 }}
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities:
              drop: [ALL]
          volumeMounts:
            - {name: data, mountPath: /var/lib/millrace}
            - {name: config, mountPath: /etc/millrace, readOnly: true}
            - {name: secrets, mountPath: /run/secrets/millrace, readOnly: true}
            {{- if .Values.certificates.secret }}
            - {name: certificates, mountPath: /run/secrets/certificates, readOnly: true}
            {{- end }}
            - {name: tmp, mountPath: /tmp}
      volumes:
        - name: config
          configMap:
            name: {{ $name }}
        - name: secrets
          secret:
            secretName: {{ include "millrace.secret" . }}
            defaultMode: 0440
        {{- with .Values.certificates.secret }}
        - name: certificates
          secret:
            secretName: {{ . }}
            defaultMode: 0440
        {{- end }}
        - name: tmp
          emptyDir:
            sizeLimit: 64Mi
  volumeClaimTemplates:
    - metadata:
        name: data
      spec:
        accessModes: [{{ .Values.storage.accessMode }}]
        {{- with .Values.storage.className }}
        storageClassName: {{ . }}
        {{- end }}
        resources:
          requests:
            storage: {{ .Values.storage.size }}
{{- end }}
{{- end }}
