{{- if gt (int (include "millrace.nodes" .)) 1 }}
# Drained machines give up one node at a time; the next when that one is ready elsewhere.
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: {{ include "millrace.name" . }}
  labels:
    {{- include "millrace.labels" . | nindent 4 }}
spec:
  maxUnavailable: 1
  # A node that crashes or is not ready serves nobody, and must not block the drain of its machine.
  unhealthyPodEvictionPolicy: AlwaysAllow
  selector:
    matchLabels:
      {{- include "millrace.selector" . | nindent 6 }}
{{- end }}
