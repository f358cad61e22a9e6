# shellcheck shell=bash disable=SC2154,SC2034 # the variables belong to scripts/bench
# The scenario `durability` of scripts/bench, which sources this file. See docs/internals/benchmarking.md.

[[ ",$sync_delays" =~ ^(,(0|[1-9][0-9]{0,5}))+$ ]] || fail "--sync-delays must be a list of microseconds below 1000000"
[ -z "$nodes$tls$flashmq" ] || fail "durability starts its own nodes, without TLS"
[[ "$levels" == [12] ]] || fail "durability runs at QoS 1 or 2"
command -v cc >/dev/null || fail "durability needs a C compiler: apt-get install gcc"
cc -O2 -shared -fPIC -o "$scratch/sync-delay.so" "$root/scripts/lib/sync-delay.c"

# durability_run LABEL LOAD: runs one round. The label warmup discards its results.
durability_run() {
  local load=()
  [ "$2" = pairs ] || load=(--pairs 100 --one-subscriber)
  driver dense --label "$1" --nodes "$nodes" --pid "$pids" --qos "$levels" --persistent --warmup 2 --seconds 4 \
    "${load[@]}" "${driver_options[@]}" >"$scratch/run" || { cat "$scratch/run" && fail "the run $1 failed"; }
  [ "$1" = warmup ] || grep '^{' "$scratch/run" | tee -a "${out:-/dev/null}" >>"$scratch/results"
}

: >"$scratch/results"
user_sets=("${covey_sets[@]}")
for instance in os fsync; do
  echo "${sync_delays%%,*}" >"$scratch/sync-delay"
  covey_sets=(--set storage.durability="$instance" "${user_sets[@]}")
  SYNC_DELAY_FILE=$scratch/sync-delay LD_PRELOAD=$scratch/sync-delay.so start_covey
  for ((round = 0; round < warmup_rounds; round++)); do
    for load in consumer pairs; do durability_run warmup "$load"; done
  done
  for delay in ${sync_delays//,/ }; do
    echo "$delay" >"$scratch/sync-delay"
    for ((round = 1; round <= rounds; round++)); do
      for load in pairs consumer; do durability_run "$instance-$delay-$load" "$load"; done
    done
  done
  if ((cluster > 0)); then
    on_cluster down >/dev/null
    cluster_is_up='' nodes=''
  else
    stop_covey
  fi
done

printf '\n%-14s %9s %12s %12s %22s %12s %12s\n' "medians of $rounds" "sync, us" "os, 1/s" "fsync, 1/s" fsync/os \
  "os ack, ms" "fsync ack"
for load in pairs consumer; do
  for delay in ${sync_delays//,/ }; do
    row=()
    for name in messagesPerSecond ackP50Millis; do
      for instance in os fsync; do row+=("$(values "$instance-$delay-$load" "$levels" "$name" | median)"); done
    done
    printf '%-14s %9s %12.0f %12.0f %22s %12.1f %12.1f\n' "$load" "${delay/#0/disk}" "${row[@]:0:2}" \
      "$(ratio "fsync-$delay-$load" "os-$delay-$load" "$levels" messagesPerSecond)" "${row[@]:2}"
  done
done
