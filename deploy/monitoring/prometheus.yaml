# Prometheus for the nodes and feeds of deploy/compose.yaml.
global: { scrape_interval: 15s, evaluation_interval: 15s }
rule_files: [alerts.yaml]
scrape_configs:
  - job_name: ledgerline
    static_configs:
      - targets: ["n1:7601", "n2:7601", "n3:7601"]
  # The feeds are optional, and a static target that is down would raise an alert.
  - job_name: feeds
    dns_sd_configs:
      - { names: [mirror, webhook], type: A, port: 7602 }
