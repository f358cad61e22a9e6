# Scrapes the management port of each Covey node and evaluates the alert rules in rules/.
global:
  scrape_interval: 15s
  evaluation_interval: 15s

rule_files:
  - rules/*.yml

scrape_configs:
  - job_name: covey
    # /metrics is served from memory, so a slower response indicates an unhealthy node.
    scrape_timeout: 5s
    # The nodes of docker-compose.yml. Any service discovery works instead: the rules only require job="covey".
    static_configs:
      - targets:
          - broker1:8080
          - broker2:8080
          - broker3:8080
