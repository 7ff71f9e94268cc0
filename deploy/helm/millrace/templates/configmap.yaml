{{- if and (gt (int (include "millrace.nodes" .)) 1) (not .Values.zookeeper.nodes) (not .Values.config.zookeeper) }}
{{- fail "Several nodes need one ZooKeeper: set zookeeper.nodes, such as --set 'zookeeper.nodes[0].host=zookeeper.default', or replicas=1 for a single node with a ZooKeeper inside" }}
{{- end }}
apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ include "millrace.name" . }}
  labels:
    {{- include "millrace.labels" . | nindent 4 }}
data:
  config.yaml: |
    {{- include "millrace.config" . | nindent 4 }}
