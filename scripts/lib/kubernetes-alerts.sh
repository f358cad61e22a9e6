# Runs Prometheus with the chart's alert rules for scripts/kubernetes-test, which sources this file.
# shellcheck shell=bash
# shellcheck disable=SC2154  # variables are shared with scripts/kubernetes-test

monitors=() # the process ids of Prometheus and of what it needs
prometheus_url=

# Prints the targets and labels of the chart's ServiceMonitor. Debian's Prometheus has no Kubernetes service discovery.
list_targets() {
  kubectl -n "$namespace" get pod -l "$nodes" -o go-template='[{{range .items}}{{if .status.podIP}}
    {targets: ["{{.status.podIP}}:8080"], labels: {namespace: {{.metadata.namespace}}, pod: {{.metadata.name}}}},{{end}}{{end}}]'
}

# Prometheus runs on this machine and reaches the pods through the API server, so the cluster needs no further image.
start_prometheus() {
  local api
  kubectl proxy --port=0 >proxy.log 2>&1 &
  monitors+=($!)
  eventually 30 grep -q 'Starting to serve on' proxy.log
  api=$(sed -n 's/^Starting to serve on //p' proxy.log)
  helm template mqtt helm/covey --namespace "$namespace" --set prometheusRule.enabled=true \
    --show-only templates/prometheusrule.yaml | sed '1,/^spec:/d' >rules.yml
  while sleep 5; do list_targets >targets.new && mv targets.new targets.yml; done &
  monitors+=($!)
  cat >prometheus.yml <<YAML
global: {scrape_interval: 10s, scrape_timeout: 5s, evaluation_interval: 10s}
rule_files: [rules.yml]
scrape_configs:
  - job_name: mqtt-covey
    file_sd_configs: [{files: [targets.yml]}]
    relabel_configs:
      - {source_labels: [__address__], target_label: instance}
      - {source_labels: [pod], target_label: __metrics_path__, replacement: "/api/v1/namespaces/$namespace/pods/\${1}:8080/proxy/metrics"}
      - {target_label: __address__, replacement: "$api"}
YAML
  prometheus_url=127.0.0.1:${KUBERNETES_TEST_PROMETHEUS_PORT:-19090}
  ! query 'vector(1)' >/dev/null 2>&1 || fail "another Prometheus uses $prometheus_url; set KUBERNETES_TEST_PROMETHEUS_PORT"
  prometheus --config.file=prometheus.yml --storage.tsdb.path=prometheus-data --web.listen-address="$prometheus_url" >prometheus.log 2>&1 &
  monitors+=($!)
  (eventually 60 query 'vector(1)') || fail "Prometheus did not start: $(tail -n 3 prometheus.log)"
}

stop_prometheus() { ((${#monitors[@]} == 0)) || kill "${monitors[@]}" || true; }

query() { promtool query instant "http://$prometheus_url" "$1"; }

fired() { # SECONDS [LABEL MATCHER]: the names of the alerts that have fired in that time
  query "count by (alertname) (count_over_time(ALERTS{alertstate=\"firing\",${2:-}}[$1s]))" |
    sed -n 's/.*alertname="\([^"]*\)".*/\1/p' | sort | xargs
}

is_firing() { [ -n "$(query "ALERTS{alertstate=\"firing\",alertname=\"$1\"}")" ]; }
is_quiet() { [ -z "$(query 'ALERTS{alertstate="firing",severity="page"}')" ]; }
is_scraped() { [ -n "$(query 'covey_ready == 1')" ]; }

# A step that keeps the cluster available must not page. After any other, the pages must end.
check_alerts() { # STEP SECONDS
  local pages all
  [ -n "$loaded" ] || return 0
  eventually 60 is_scraped
  pages=$(fired $(($2 + 1)) 'severity="page"')
  all=$(fired $(($2 + 1)))
  [ -z "$all" ] || alerts+=("$1: $all")
  if [ -z "$(wait_limit "$1")" ]; then
    eventually 120 is_quiet
  elif [ -n "$pages" ]; then
    failures+=("$1: paged without an outage: $pages")
  fi
}
