{{- /* Refuses harmful upgrades before anything changes. Without access to the cluster, lookup finds nothing. */}}
{{- $name := include "millrace.name" . }}
{{- $shards := int (include "millrace.shards" .) }}

{{- range $shard := untilStep 1 (int (add1 $shards)) 1 }}
{{- $set := eq $shard 1 | ternary $name (printf "%s-shard%d" $name $shard) }}
{{- range dig "spec" "volumeClaimTemplates" list (lookup "apps/v1" "StatefulSet" $.Release.Namespace $set) }}
{{- $size := .spec.resources.requests.storage | toString }}
{{- $class := .spec.storageClassName | default "" }}
{{- $mode := first .spec.accessModes }}
{{- $wanted := $.Values.storage }}
{{- if or (ne (include "millrace.bytes" $size) (include "millrace.bytes" $wanted.size)) (ne $class ($wanted.className | default "")) (ne $mode $wanted.accessMode) }}
{{- fail (printf "Kubernetes cannot change the volume claim of the StatefulSet %s. Keep storage.size=%s, storage.className=%q and storage.accessMode=%s. To grow the volumes, patch the size of each PersistentVolumeClaim, run 'kubectl -n %s delete statefulset --cascade=orphan --selector app.kubernetes.io/instance=%s', and upgrade again: see docs/operate/deploy.md" $set $size $class $mode $.Release.Namespace $.Release.Name) }}
{{- end }}
{{- end }}
{{- end }}

{{- $next := printf "%s-shard%d" $name (add1 $shards) }}
{{- $owner := dig "metadata" "labels" "app.kubernetes.io/instance" "" (lookup "apps/v1" "StatefulSet" .Release.Namespace $next) }}
{{- if and (eq $owner .Release.Name) (ne (int .Values.shrinkTo) $shards) }}
{{- fail (printf "shards=%d leaves out the StatefulSet %s, which may have rows. Set shards to the number that the cluster has. To shrink, empty the last shards first, and confirm with --set shrinkTo=%d: see docs/operate/deploy.md" $shards $next $shards) }}
{{- end }}

{{- $servers := int (include "millrace.servers" .) }}
{{- if and .Values.replicas (lt (int .Values.replicas) $servers) }}
{{- fail (printf "%d pods of the first shard run ZooKeeper, so replicas must be at least %d. To change the number of servers, see docs/operate/zookeeper.md" $servers $servers) }}
{{- end }}
