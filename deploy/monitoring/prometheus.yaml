# Prometheus for the nodes and feeds of deploy/compose.yaml.
global: { scrape_interval: 15s, evaluation_interval: 15s }
rule_files: [alerts.yaml]
scrape_configs:
  - job_name: ledgerline
    static_configs:
      - targets: ["n1:7601", "n2:7601", "n3:7601"]
  - job_name: feeds
    static_configs:
      - targets: ["mirror:7602", "webhook:7602"]
