{{- if .Values.networkPolicy.enabled }}
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: {{ include "millrace.name" . }}
  labels:
    {{- include "millrace.labels" . | nindent 4 }}
spec:
  podSelector:
    matchLabels:
      {{- include "millrace.selector" . | nindent 6 }}
  policyTypes: [Ingress]
  ingress:
    # the nodes among themselves
    - from:
        - podSelector:
            matchLabels:
              {{- include "millrace.selector" . | nindent 14 }}
    # SQL
    - from:
        {{- if .Values.networkPolicy.clients }}
        {{- toYaml .Values.networkPolicy.clients | nindent 8 }}
        {{- else }}
        - podSelector: {}
        {{- end }}
      ports:
        {{- if include "millrace.plain" . }}
        - {port: http}
        - {port: native}
        {{- end }}
        {{- if .Values.certificates.secret }}
        - {port: https}
        - {port: native-tls}
        {{- end }}
{{- end }}
