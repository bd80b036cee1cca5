# A Prometheus configuration for a Barnabas cluster. The alert rules and the dashboard need the job name "barnabas".
rule_files: [alerts.yml]

scrape_configs:
  - job_name: barnabas
    scrape_interval: 15s
    # For admin.listeners with https://, and for admin.metrics.token:
    # scheme: https
    # tls_config: {ca_file: ca.pem}
    # authorization: {credentials_file: metrics-token}
    static_configs:
      # The addresses in admin.listeners of all nodes, also of controllers.
      - targets: ["localhost:9644"]
