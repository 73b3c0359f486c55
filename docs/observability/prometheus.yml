rule_files: [alerts.yml]
scrape_configs:
  - job_name: nexus
    scrape_interval: 5s
    scheme: https
    tls_config: {ca_file: ca.crt}
    authorization: {credentials_file: monitoring.key}
    static_configs:
      - targets: ["10.0.0.1:15474", "10.0.0.2:15474", "10.0.0.3:15474"]
