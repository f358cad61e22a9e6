# shellcheck shell=bash disable=SC2154,SC2034 # the variables belong to scripts/bench
# The scenarios `fleet`, `overload` and `replicated` of scripts/bench, which sources this file. See docs/reference/benchmarks.md.

if [ -n "$nodes$tls$flashmq" ] || [ "$levels" != 1 ] || ((warmup_rounds > 0)); then
  fail "$scenario starts its own cold brokers in each round, without TLS, at QoS 1"
fi
# The driver's own JIT compilation would compete with that of the cold brokers.
driver_jvm=(-XX:TieredStopAtLevel=1)
: >"$scratch/results"
# Covey and Mosquitto both have Shared Subscriptions. The driver option --no-group overrides this.
[ "$scenario" != fleet ] || driver_options=(--group "${driver_options[@]}")

# fleet_run [driver option]...: runs the driver once. The user's options override these.
fleet_run() {
  local status=0
  driver fleet --payload 256 "$@" "${driver_options[@]}" | tee "$scratch/run" | grep --line-buffered -v '^{' || status=$?
  grep '^{' "$scratch/run" | tee -a "${out:-/dev/null}" >>"$scratch/results" || status=1
  return "$status"
}

# Stops Covey and deletes its data.
discard_covey() {
  if ((cluster > 0)); then on_cluster down >/dev/null; else stop_covey; fi
  rm -rf "$scratch/data"
  cluster_is_up='' nodes=''
}

# reached SECOND: whether the driver has printed that line of its timeline.
reached() { grep -q "^ *$1 s " "$scratch/run"; }

# Kills the oldest node, whose failure causes the most work, and starts it again.
fleet_failover() {
  local pid
  : >"$scratch/run"
  fleet_run "$@" --seconds 110 --mark '70=node killed' --mark '85=node started' &
  pid=$!
  await 150 "the fleet" "$pid" "$scratch/run" reached 70
  on_cluster kill 1
  await 60 "the fleet" "$pid" "$scratch/run" reached 85
  on_cluster start 1
  wait "$pid"
}

fleet_covey() {
  start_covey
  local options=("${covey_target[@]}" ${plot:+--plot "$plot"})
  if [ "$scenario" = overload ]; then
    fleet_run "${options[@]}" --devices 5000 --surge-period 150 --measure-from 30 --measure-to 45 --seconds 60
  elif ((cluster >= 3)); then
    fleet_failover "${options[@]}" --measure-from 55 --measure-to 69
  else
    fleet_run "${options[@]}"
  fi || fail "the run against Covey failed"
  discard_covey
}

fleet_mosquitto() {
  start_mosquitto
  fleet_run "${mosquitto_target[@]}" --measure-from 8 --measure-to 15 --seconds 15 || fail "the run against Mosquitto failed"
  kill "$mosquitto_pid"
  wait "$mosquitto_pid" || true
  mosquitto_pid=
}

if [ "$scenario" = rates ]; then
  # shellcheck source=scripts/lib/bench-rates.sh
  . "$root/scripts/lib/bench-rates.sh"
  return
fi
if [ "$scenario" = replicated ]; then
  # shellcheck source=scripts/lib/bench-replicated.sh
  . "$root/scripts/lib/bench-replicated.sh"
  return
fi
[ "$scenario" = fleet ] || brokers=covey
for ((round = 1; round <= rounds; round++)); do
  for broker in ${brokers//,/ }; do "fleet_$broker"; done
done
summarize
