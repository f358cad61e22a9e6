# shellcheck shell=bash disable=SC2154,SC2034 # the variables belong to scripts/bench
# The scenario `million` of scripts/bench, which sources this file. See docs/reference/benchmarks.md.

if [ -n "$nodes$tls$flashmq" ] || [ "$levels" != 1 ] || ((cluster != 3 || warmup_rounds > 0)); then
  fail "million starts its own three nodes, without TLS, at QoS 1"
fi
[[ "$brokers" == *covey* || -n "$register_only" ]] || fail "--brokers mosquitto needs --register-only"
[[ "${devices:-1}" =~ ^[1-9][0-9]{0,7}$ ]] || fail "--devices must be from 1 to 99999999"
[[ "$mosquitto_devices" =~ ^[1-9][0-9]{0,7}$ ]] || fail "--mosquitto-devices must be from 1 to 99999999"

# The driver's own JIT compilation would compete with that of the brokers.
driver_jvm=(-XX:TieredStopAtLevel=1)
export COVEY_JAVA_OPTS="-Xmx4g ${COVEY_JAVA_OPTS:-}"
# A data directory belongs to a cluster name, and the default name depends on --base.
covey_sets=(--set cluster.name=million "${covey_sets[@]}")
: >"$scratch/results"

# A kept fleet is the data directories 1, 2 and 3, and the file `devices` with its size, which is written last.
kept=${fleet:-$scratch/fleet}
if [ -f "$kept/devices" ]; then
  [ -z "$register_only" ] || fail "--fleet: $kept already holds a fleet; delete it, or choose another directory"
  [ "${devices:-$(<"$kept/devices")}" = "$(<"$kept/devices")" ] || fail "--fleet: $kept holds $(<"$kept/devices") devices, not $devices"
  [ -f "$kept/broadcasts" ] || fail "--fleet: the devices in $kept do not subscribe to broadcasts; register them again"
  devices=$(<"$kept/devices")
elif [ -e "$kept" ] && [ -n "$(ls -A "$kept")" ]; then
  fail "--fleet: $kept is not empty, and holds no complete fleet"
fi
devices=${devices:-1000000}
mosquitto_devices=$((mosquitto_devices < devices ? mosquitto_devices : devices))
[ -z "$plot" ] || [ -d "$(dirname "$plot")" ] || fail "--plot: there is no directory $(dirname "$plot")"
mkdir -p "$kept" ${logs:+"$logs"}

[ -z "$from" ] || million_options+=(--upgrade-to "${COVEY_DIST:-$root/modules/operations/cli/target/dist}")
addresses=127.0.0.1:$base,127.0.0.1:$((base + 1)),127.0.0.1:$((base + 2))
steps_command=(million --label covey --nodes "$addresses" --payload 256 --registered "$devices" --scripts "$root/scripts"
  --cluster-dir "$scratch/cluster" ${plot:+--plot "$plot"} "${million_options[@]}" "${driver_options[@]}")

# million_run COMMAND [driver option]...: runs the driver, and collects its JSON lines.
million_run() {
  local status=0
  driver "$@" | tee "$scratch/run" | grep --line-buffered -v '^{' || status=$?
  grep '^{' "$scratch/run" | tee -a "${out:-/dev/null}" >>"$scratch/results" || status=1
  return "$status"
}

# Copies the logs of the current cluster, with those of its exited processes.
keep_logs() {
  local dir
  [ -n "$logs" ] && [ -n "$cluster_is_up" ] || return 0
  for dir in "$scratch"/cluster/[0-9]*; do
    [ ! -f "$dir/log" ] || cat "$dir/log.earlier" "$dir/log" >"$logs/$phase-node${dir##*/}.log"
  done
}
trap 'keep_logs || true; clean_up' EXIT

resident_megabytes() { awk '/^VmRSS:/ { printf "%.0f", $2 * 1024 / 1e6 }' "/proc/$1/status"; }

# Prints the memory of each node. This comes last in a phase, because the full collection can cost a node its lease.
report_memory() {
  local node pid heap resident
  while read -r node pid; do
    resident=$(resident_megabytes "$pid")
    heap=$(timeout 120 "${JAVA_HOME:+$JAVA_HOME/bin/}jcmd" "$pid" GC.class_histogram | awk '$1 == "Total" { printf "%.0f", $3 / 1e6 }') || heap=
    echo "node $node after the $phase: heap after GC ${heap:-unknown} MB, resident $resident MB"
    printf '{"scenario":"million-memory","label":"covey","after":"%s","node":%s,"heapMegabytes":%s,"residentMegabytes":%s}\n' \
      "$phase" "$node" "${heap:-null}" "$resident" >>"${out:-/dev/null}"
  done < <(on_cluster status | sed -n 's/^node \([0-9]*\) runs, pid \([0-9]*\),.*/\1 \2/p')
}

register_mosquitto() {
  start_mosquitto
  million_run register "${mosquitto_target[@]}" --devices "$mosquitto_devices" "${register_options[@]}" \
    || fail "the registration with Mosquitto failed"
  echo "mosquitto after the registration: resident $(resident_megabytes "$mosquitto_pid") MB"
  kill -KILL "$mosquitto_pid" # it takes long to free a large fleet
  wait "$mosquitto_pid" 2>/dev/null || true
  mosquitto_pid=
}

register_covey() {
  local node stops=()
  phase=registration
  start_covey
  million_run register "${covey_target[@]}" --devices "$devices" "${register_options[@]}" \
    || fail "the registration with Covey failed"
  echo "leases lost during the registration: $(cat "$scratch"/cluster/[123]/log | grep -c 'lease lost')"
  report_memory
  for node in 1 2 3; do
    on_cluster stop "$node" &
    stops+=($!)
  done
  for node in "${stops[@]}"; do wait "$node"; done
  for node in 1 2 3; do mv "$scratch/cluster/$node/data" "$kept/$node"; done
  : >"$kept/broadcasts"
  echo "$devices" >"$kept/devices"
  keep_logs
  on_cluster down
  cluster_is_up=
}

summarize_registration() {
  local broker
  printf '\n%-12s %10s %12s %20s\n' registration devices "per second" "CPU per device, us"
  for broker in ${brokers//,/ }; do
    printf '%-12s %10s %12.0f %20.0f\n' "$broker" "$(values "$broker" 1 devices)" "$(values "$broker" 1 perSecond)" \
      "$(values "$broker" 1 cpuMicrosPerClient)"
  done
  [[ "$brokers" != *,* ]] || awk -v m="$(values mosquitto 1 perSecond)" -v c="$(values covey 1 perSecond)" \
    'BEGIN { printf "%-23s %12.2f\n", "covey/mosquitto", c / m }'
  echo
}

register_options=(--connect-timeout 300)
if [ -n "$register_only" ]; then
  register_options+=("${driver_options[@]}")
else
  driver "${steps_command[@]}" --dry-run >/dev/null # report an invalid option before the registration
fi
if [[ "$brokers" == *covey* && -z "${COVEY_DIST:-}" ]]; then
  # Otherwise, editing a source file during the run would cause a build within a step.
  "$root/scripts/covey" build --if-needed
  export COVEY_DIST=$root/modules/operations/cli/target/dist
fi
if [ -n "$from" ]; then
  # shellcheck source=scripts/lib/builds.sh
  source "$root/scripts/lib/builds.sh"
  earlier_jars=$(jars_of "$from")
  COVEY_DIST=${earlier_jars%/lib}
fi

if [ -f "$kept/devices" ]; then
  echo "reusing the $devices devices in $kept"
else
  for broker in ${brokers//,/ }; do "register_$broker"; done
  summarize_registration
fi
[ -z "$register_only" ] || return 0

# The steps always run on a copy of the fleet and on cold nodes, so that a first round is comparable with later ones.
phase=steps cluster_is_up=yes status=0
on_cluster create 3 "${covey_sets[@]}"
for node in 1 2 3; do
  mkdir "$scratch/cluster/$node"
  cp -a --reflink=auto "$kept/$node" "$scratch/cluster/$node/data"
done
million_run "${steps_command[@]}" || status=$?
report_memory
((status == 0)) || exit "$status"
