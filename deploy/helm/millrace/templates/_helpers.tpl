{{- define "millrace.name" -}}
{{- if contains "millrace" .Release.Name }}{{ .Release.Name }}{{ else }}{{ .Release.Name }}-millrace{{ end }}
{{- end }}

{{- define "millrace.selector" -}}
app.kubernetes.io/name: millrace
app.kubernetes.io/instance: {{ .Release.Name }}
{{- end }}

{{- define "millrace.labels" -}}
{{ include "millrace.selector" . }}
app.kubernetes.io/version: {{ .Chart.AppVersion | quote }}
app.kubernetes.io/managed-by: {{ .Release.Service }}
{{- end }}

{{- /* An upgrade with --reuse-values may lack the value. */ -}}
{{- define "millrace.shards" -}}
{{ .Values.shards | default 1 }}
{{- end }}

{{- define "millrace.nodes" -}}
{{ mul (include "millrace.shards" .) .Values.replicas }}
{{- end }}

{{- /* How many pods run a ZooKeeper server; empty if none does. The number cannot change while the servers have data. */ -}}
{{- define "millrace.servers" -}}
{{- if not (or .Values.zookeeper.nodes (dig "zookeeper" "node" "" .Values.config)) }}
{{- $installed := lookup "v1" "ConfigMap" .Release.Namespace (include "millrace.name" .) | dig "metadata" "annotations" "millrace.io/zookeeper-servers" "" }}
{{- if or .Values.zookeeper.servers $installed }}{{ .Values.zookeeper.servers | default $installed }}
{{- else if ge (int .Values.replicas) 3 }}3
{{- else if gt (int (include "millrace.nodes" .)) 1 }}1
{{- end }}
{{- end }}
{{- end }}

{{- define "millrace.secret" -}}
{{ .Values.secret.existing | default (include "millrace.name" .) }}
{{- end }}

{{- /* Empty for the namespace's default. An upgrade with --reuse-values may lack the value. */ -}}
{{- define "millrace.serviceAccount" -}}
{{- with .Values.serviceAccount }}
{{- if .name }}{{ .name }}{{ else if .create }}{{ include "millrace.name" $ }}{{ end }}
{{- end }}
{{- end }}

{{- /* The value of a quantity. Kubernetes respells quantities: 1024Gi becomes 1Ti. */ -}}
{{- define "millrace.bytes" -}}
{{- $unit := regexFind "[a-zA-Z]*$" . }}
{{- $bytes := trimSuffix $unit . | float64 }}
{{- $power := get (dict "k" 1 "K" 1 "M" 2 "G" 3 "T" 4 "P" 5 "E" 6) (trimSuffix "i" $unit) | int }}
{{- range until $power }}{{ $bytes = mulf $bytes (hasSuffix "i" $unit | ternary 1024 1000) }}{{ end }}
{{- eq $unit "m" | ternary (divf $bytes 1000) $bytes | printf "%.0f" }}
{{- end }}

{{- /* Whether there are ports without TLS. */ -}}
{{- define "millrace.plain" -}}
{{- if not (and .Values.certificates.secret .Values.certificates.required) }}yes{{ end }}
{{- end }}

{{- define "millrace.probe" -}}
{{- if include "millrace.plain" . }}port: http{{ else }}port: https, scheme: HTTPS{{ end }}
{{- end }}

{{- /* Of a service, for SQL. */ -}}
{{- define "millrace.ports" -}}
{{- if include "millrace.plain" . }}
- {name: http, port: 8123, targetPort: http}
- {name: native, port: 9000, targetPort: native}
{{- end }}
{{- if .Values.certificates.secret }}
- {name: https, port: 8443, targetPort: https}
- {name: native-tls, port: 9440, targetPort: native-tls}
{{- end }}
{{- end }}

{{- /* The chart's part of config.yaml, with the one of .Values.config laid over it. */ -}}
{{- define "millrace.config" -}}
{{- $config := include "millrace.ownConfig" . | fromYaml }}
{{- toYaml (mergeOverwrite $config (deepCopy .Values.config)) }}
{{- end }}

{{- define "millrace.ownConfig" -}}
display_name: {"@from_env": POD_NAME}
path: /var/lib/millrace
listen_host: 0.0.0.0
interserver_http_host: {"@from_env": POD_ADDRESS}
rpc_port: 9100
{{- if include "millrace.plain" . }}
http_port: 8123
tcp_port: 9000
interserver_http_port: 9009
{{- end }}
{{- if .Values.certificates.secret }}
https_port: 8443
tcp_port_secure: 9440
interserver_https_port: 9010
rpc_secure: {{ .Values.certificates.required }}
openSSL:
  {{- range list "server" "client" }}
  {{ . }}:
    certificateFile: /run/secrets/certificates/tls.crt
    privateKeyFile: /run/secrets/certificates/tls.key
    caConfig: /run/secrets/certificates/ca.crt
  {{- end }}
{{- end }}
interserver_http_credentials:
  user: millrace
  password: {"@from_file": /run/secrets/millrace/interserver-password}
{{- with .Values.zookeeper }}
{{- if .nodes }}
zookeeper:
  root: {{ .root }}
  node: {{ toJson .nodes }}
{{- end }}
{{- end }}
{{- with include "millrace.servers" . }}
{{- $name := include "millrace.name" $ }}
zookeeper:
  root: {{ $.Values.zookeeper.root }}
  server_id: auto
  server_heap_size: "268435456"
  secure: {{ include "millrace.plain" $ | empty }}
  node:
    {{- range until (int .) }}
    - {host: {{ $name }}-{{ . }}.{{ $name }}-nodes.{{ $.Release.Namespace }}.svc, port: 2181}
    {{- end }}
{{- end }}
users:
  default:
    password: {"@from_file": /run/secrets/millrace/password}
{{- end }}
