# shellcheck shell=bash disable=SC2154,SC2034 # the variables belong to scripts/bench
# The scenario `rates` of scripts/bench, which bench-fleet.sh sources. See docs/internals/benchmarking.md.

[[ "$rates" =~ ^[1-9][0-9]{2,5}(,[1-9][0-9]{2,5})*$ ]] || fail "--rates must be a list of numbers from 100 to 999999"
[[ "$processors" =~ ^[1-9][0-9]*(,[1-9][0-9]*)*$ ]] || fail "--processors must be a list of numbers"
((cluster > 0)) || fail "rates needs a cluster"
rate_devices=3000
rate_names="messagesPerSecond cpuMicrosPerMessage ackP50Millis ackP99Millis batchesPerMessage packetsPerMessage switchesPerMessage"

# Prints the totals of acknowledged publishes, batches, the machine's TCP segments, and the nodes' context switches.
rate_counters() {
  local pid
  {
    sed -n 's|^node .* management \([^,]*\),.*|http://\1/metrics|p' "$scratch/ready" | xargs curl -fsS
    cat /proc/net/snmp
    for pid in ${pids//,/ }; do cat "/proc/$pid"/task/*/status 2>/dev/null || true; done # a thread may exit meanwhile
  } | awk '/^mqtt_publish_acknowledge_seconds_count/ { messages += $NF } /^covey_batch_commands_count/ { batches += $NF }
    /^Tcp: [0-9]/ { packets = $12 } /ctxt_switches:/ { switches += $2 }
    END { printf "%.0f %.0f %.0f %.0f\n", messages, batches, packets, switches }'
}

# rate_run LABEL RATE SECONDS: prints the driver's result for the last 10 s, with the counts per message.
rate_run() {
  local pid before counts
  : >"$scratch/run"
  driver fleet --label "$1" --nodes "$nodes" --pid "$pids" --payload 256 --devices "$rate_devices" \
    --period $((1000 * rate_devices / $2)) --seconds "$3" --measure-from $(($3 - 10)) --measure-to "$3" \
    "${driver_options[@]}" >"$scratch/run" &
  pid=$!
  await 150 "the fleet" "$pid" "$scratch/run" reached $(($3 - 10))
  before=$(rate_counters)
  sleep 8
  counts=$(echo "$before $(rate_counters)" | awk '{ n = $5 > $1 ? $5 - $1 : 1
    printf "\"batchesPerMessage\":%.3f,\"packetsPerMessage\":%.3f,\"switchesPerMessage\":%.3f", ($6 - $2) / n, ($7 - $3) / n, ($8 - $4) / n }')
  wait "$pid" || { tail -n 3 "$scratch/run" >&2 && fail "the run at $2 messages a second failed"; }
  sed -n "/^{/s/}\$/,$counts}/p" "$scratch/run"
}

# Draws CPU time and latency against the rate, on logarithmic axes, from the table's rows.
rate_plot() {
  awk 'function x(rate, panel) { return 60 + 420 * panel + 85 * (log(rate) / log(10) - 2) }
    function y(value) { return 270 - 60 * log(value < 1 ? 1 : value > 10000 ? 10000 : value) / log(10) }
    function text(left, top, words, colour) { printf "<text x=\"%d\" y=\"%d\" fill=\"%s\">%s</text>\n", left, top, colour ? colour : "black", words }
    { if (!($1 in line)) name[line[$1] = ++lines] = $1
      points[line[$1], 0] = points[line[$1], 0] " " x($3, 0) "," y($4); points[line[$1], 1] = points[line[$1], 1] " " x($3, 1) "," y($6) }
    END {
      print "<svg xmlns=\"http://www.w3.org/2000/svg\" viewBox=\"0 0 860 320\" font-family=\"sans-serif\" font-size=\"12\" text-anchor=\"middle\"><rect width=\"860\" height=\"320\" fill=\"white\"/>"
      split("#0072b2 #d55e00 #009e73 #cc79a7", colours)
      for (panel = 0; panel < 2; panel++) {
        text(x(10000, panel), 18, panel ? "PUBACK p99, ms" : "CPU time per message, us"); text(x(10000, panel), 310, "messages per second")
        for (tick = 1; tick <= 10000; tick *= 10) {
          printf "<path d=\"M%.0f %.0fh340M%.0f 30v240\" stroke=\"#ddd\"/>\n", x(100, panel), y(tick), x(100 * tick, panel)
          text(x(100, panel) - 22, y(tick) + 4, tick); text(x(100 * tick, panel), 288, 100 * tick)
        }
        for (i = 1; i <= lines; i++) {
          printf "<polyline points=\"%s\" fill=\"none\" stroke-width=\"2\" stroke=\"%s\"/>\n", points[i, panel], colours[(i - 1) % 4 + 1]
          text(x(300000, panel), 34 + 16 * i, name[i] " processors", colours[(i - 1) % 4 + 1])
        }
      }
      print "</svg>"
    }'
}

for count in ${processors//,/ }; do
  COVEY_JAVA_OPTS="-XX:ActiveProcessorCount=$count ${COVEY_JAVA_OPTS:-}" start_covey
  rate_run warmup 10000 40 >/dev/null
  for rate in ${rates//,/ }; do
    for ((round = 1; round <= rounds; round++)); do
      rate_run "$count-$rate" "$rate" 15 | tee -a "${out:-/dev/null}" >>"$scratch/results"
    done
    row="$count $rate"
    for name in $rate_names; do row+=" $(values "$count-$rate" 1 "$name" | median)"; done
    echo "$row" | tee -a "$scratch/table" >&2
    echo "$row" | awk '{ exit $3 < 0.8 * $2 }' || break # saturated
  done
  discard_covey
done
printf '\n%10s %8s %9s %8s %11s %11s %8s %8s %8s   (per message; medians of %s)\n' \
  processors offered delivered "CPU, us" "ack p50, ms" "ack p99, ms" batches packets switches "$rounds"
awk '{ printf "%10d %8d %9d %8.1f %11.1f %11.1f %8.2f %8.2f %8.2f\n", $1, $2, $3, $4, $5, $6, $7, $8, $9 }' "$scratch/table"
[ -z "$plot" ] || rate_plot <"$scratch/table" >"$plot"
