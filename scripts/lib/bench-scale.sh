# shellcheck shell=bash disable=SC2154,SC2034 # the variables belong to scripts/bench
# The scenario `scale` of scripts/bench, which sources this file. See docs/internals/benchmarking.md.

[[ ",$sizes" =~ ^(,[1-9])+$ ]] || fail "--sizes must be a list of node counts from 1 to 9"
if ((cluster > 0)) || [ -n "$nodes$tls$flashmq" ] || [ "$levels" != 1 ]; then
  fail "scale starts its own clusters, without TLS, at QoS 1"
fi

# scale_load LABEL SCENARIO [driver option]...: runs the rounds of one load on the current cluster.
scale_load() {
  local label=$1 round
  shift
  for ((round = 1 - warmup_rounds; round <= rounds; round++)); do
    driver "$@" --label "$label" --nodes "$nodes" --pid "$pids" "${driver_options[@]}" >"$scratch/run" ||
      { cat "$scratch/run" && fail "the run $label failed"; }
    grep -v '^{' "$scratch/run"
    ((round <= 0)) || grep '^{' "$scratch/run" | tee -a "${out:-/dev/null}" >>"$scratch/results"
  done
}

# scale_row TITLE LOAD NAME: prints one value for each size, and the ratio of the last to the first.
scale_row() {
  local size
  for size in ${sizes//,/ }; do values "$2-$size" 1 "$3" | median; done |
    awk -v title="$1" 'NR == 1 { first = $1; printf "%-34s", title } { last = $1; printf " %9.2f", $1 } END { printf " %12.2f\n", last / first }'
}

: >"$scratch/results"
for cluster in ${sizes//,/ }; do
  start_covey
  # The nodes share the cores, so a larger cluster takes longer to warm up.
  driver dense --nodes "$nodes" --persistent --pairs 210 --warmup $((3 * cluster)) --seconds 1 >"$scratch/run" ||
    { cat "$scratch/run" && fail "the warm-up failed"; }
  scale_load "messages-$cluster" dense --qos 1 --persistent --pairs 210 # a multiple of 3, 5 and 7
  scale_load "growing-$cluster" dense --qos 1 --persistent --pairs $((70 * cluster))
  scale_load "connects-$cluster" connect --lines 210
  scale_load "subscribes-$cluster" connect --lines 210 --subscriptions 100
  on_cluster down >/dev/null
  cluster_is_up='' nodes=''
done

printf '\n%-34s' "medians of $rounds, nodes"
for size in ${sizes//,/ }; do printf ' %9s' "$size"; done
printf ' %12s\n' last/first
scale_row "CPU time per message, us" messages cpuMicrosPerMessage
scale_row "  busiest node / average" messages busiestNodeShare
scale_row "  with 70 pairs per node" growing cpuMicrosPerMessage
scale_row "CPU time per connect, us" connects cpuMicrosPerClient
scale_row "  busiest node / average" connects busiestNodeShare
scale_row "CPU time per subscribe, us" subscribes cpuMicrosPerSubscribe
scale_row "  busiest node / average" subscribes busiestNodeShare
