# shellcheck shell=bash disable=SC2154,SC2034 # the variables belong to scripts/bench
# The scenario `sinks` of scripts/bench, which sources this file. See docs/reference/benchmarks.md.

[[ ",$targets" =~ ^(,(http|postgres|kafka|rules))+$ ]] || fail "--targets must be a list of http, postgres, kafka and rules"
if ((cluster > 0)) || [ -n "$nodes$tls$flashmq" ] || [ "$levels" != 1 ]; then
  fail "sinks runs one node and Mosquitto, without TLS, at QoS 1"
fi

declare -A addresses=(
  [http]=http://127.0.0.1:$((base + 400))/rows
  [postgres]=jdbc:postgresql://127.0.0.1:$((base + 401))/postgres
  [kafka]=127.0.0.1:$((base + 402))
)

write_sinks() {
  cat <<YAML
sinks:
  http:
    type: http
    sql: SELECT timestamp, clientid AS device, payload.temp AS temp, payload.rpm AS rpm FROM "bench/http/+"
    url: ${addresses[http]}
    format: ndjson
  postgres:
    type: sql
    topics: bench/postgres/+
    url: ${addresses[postgres]}
    user-name: bench
    statement: |
      INSERT INTO readings VALUES (to_timestamp(\${timestamp} / 1000.0), \${clientid}, \${payload.temp}, \${payload.rpm})
  kafka:
    type: kafka
    topics: bench/kafka/+
    servers: ${addresses[kafka]}
    topic: readings
YAML
}

. "$root/scripts/lib/bench-postgres.sh"
. "$root/scripts/lib/bench-kafka.sh"

# measure_target NAME: adds the medians of one target to the summary.
measure_target() {
  local sides=()
  [[ "$brokers" != *mosquitto* ]] || sides+=(--mosquitto "127.0.0.1:$((base - 1))" --mosquitto-pid "$mosquitto_pid")
  [[ "$brokers" != *covey* ]] || sides+=(--covey "$nodes" --covey-pid "$pids")
  [ "$1" = http ] || "start_$1"
  driver sinks --target "${1^^}" --address "${addresses[$1]}" "${sides[@]}" --rounds "$rounds" \
    --warmup-rounds "$warmup_rounds" "${driver_options[@]}" | tee "$scratch/run" || fail "the run with $1 failed"
  grep '^{' "$scratch/run" | tee -a "${out:-/dev/null}" >"$scratch/results"
  summarize "$1, medians of $rounds" >>"$scratch/summary"
}

# The filters share their first levels with the topics of the load, so that each lookup descends into the trie.
write_unmatched_rules() {
  echo "sinks:"
  for ((i = 0; i < 1000; i++)); do
    printf '  rule-%s:\n    type: republish\n    topic: alarms/%s\n' "$i" "$i"
    printf '    sql: SELECT payload.temp AS temp FROM "bench/+/+/alarm-%s" WHERE temp > 80\n' "$i"
  done
}

# Runs the scenario `transient` alternately on a node without sinks and on one whose rules do not match.
measure_rules() {
  local label round name
  local -A options
  write_unmatched_rules >"$scratch/rules.yaml"
  : >"$scratch/none.yaml"
  : >"$scratch/results"
  for label in none rules; do
    base=$((base + 1)) nodes='' instance=-$label configuration=$scratch/$label.yaml
    [ -z "$covey_pid" ] || remote_pids+=("$covey_pid")
    start_covey
    options[$label]="--nodes=$nodes --pid=$pids"
  done
  for ((round = 1 - warmup_rounds; round <= rounds; round++)); do
    for label in none rules; do
      # shellcheck disable=SC2086 # two options
      driver transient --label "$label" ${options[$label]} --warmup 1 --seconds 3 | tee "$scratch/run" ||
        fail "the run with the node '$label' failed"
      ((round <= 0)) || grep '^{' "$scratch/run" | tee -a "${out:-/dev/null}" >>"$scratch/results"
    done
  done
  {
    printf '\n%-34s %11s %11s %16s\n' "transient, medians of $rounds" "no rules" "1,000 rules" ratio
    for name in messagesPerSecond cpuMicrosPerMessage; do
      awk -v n="$(meaning "$name")" -v a="$(values none 1 "$name" | median)" -v b="$(values rules 1 "$name" | median)" \
        'BEGIN { f = a >= 100 ? "%11.0f" : "%11.2f"; printf "%-34s " f " " f " %16.2f\n", n, a, b, b / a }'
    done
  } >>"$scratch/summary"
}

if [ "$targets" != rules ]; then
  configuration=$scratch/sinks.yaml
  write_sinks >"$configuration"
  [[ "$brokers" != *mosquitto* ]] || start_mosquitto
  [[ "$brokers" != *covey* ]] || start_covey
fi
for name in http postgres kafka; do
  [[ "$targets" != *$name* ]] || measure_target "$name"
done
[[ "$targets" != *rules* ]] || measure_rules
cat "$scratch/summary"
