apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ include "millrace.name" . }}
  labels:
    {{- include "millrace.labels" . | nindent 4 }}
  {{- with include "millrace.servers" . }}
  annotations:
    millrace.io/zookeeper-servers: {{ . | quote }}
  {{- end }}
data:
  config.yaml: |
    {{- include "millrace.config" . | nindent 4 }}
