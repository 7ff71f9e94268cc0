# Prometheus for a cluster of Millrace: scrape targets and alerts. Start it with --config.file=prometheus.yaml; alerts.yaml must be in the same directory.
global:
  scrape_interval: 15s
  evaluation_interval: 15s

rule_files:
  - alerts.yaml

# Without an Alertmanager the alerts are seen in Prometheus and on the dashboard only.
#alerting:
#  alertmanagers:
#    - static_configs:
#        - targets: [alertmanager:9093]

scrape_configs:
  - job_name: millrace
    # For nodes with https_port. ca_file is the authority that signed their certificates.
    #scheme: https
    #tls_config: {ca_file: /etc/millrace/authority.crt}
    static_configs:
      # Every node, at its http_port or https_port, or at the port of its section `prometheus`.
      - targets: [millrace1:8123, millrace2:8123, millrace3:8123]
