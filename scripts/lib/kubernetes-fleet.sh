# shellcheck shell=bash disable=SC2154,SC2034 # the variables belong to scripts/kubernetes-test
# The step `fleet` of scripts/kubernetes-test, which sources this file.

fleet_devices=10000

in_fleet() { kubectl -n "$namespace" exec -i fleet -- "$@"; }

start_fleet() {
  start_pod fleet "
    cd /tmp
    until [ -f complete ]; do sleep 0.2; done
    java -XX:+UseSerialGC -XX:TieredStopAtLevel=1 -Xmx512m -cp 'classes:lib/*' io.covey.benchmarks.LoadDriver fleet \
      --nodes mqtt-covey:1883 --devices $fleet_devices --period 10000 --group --seconds 3600 --stop-file stop >log 2>&1
    echo \$? >status
    exec sleep 86400"
  tar -c -C "$root/modules/testing/benchmarks/target" classes lib | in_fleet tar -x -C /tmp
  in_fleet touch /tmp/complete </dev/null
}

# is_balanced PODS: whether that many pods have the whole fleet, within 10 % of each other.
is_balanced() {
  in_node covey rebalance --dry-run | tee "$work/balance" | awk -v pods="$1" -v devices="$fleet_devices" '
    /^mqtt-covey-/ { n++; sum += $2; if (n == 1 || $2 < least) least = $2; if ($2 > most) most = $2 }
    END { exit !(n == pods && sum >= devices && least >= 0.9 * most) }'
}

await_balanced() { # PODS
  local begun=$SECONDS
  until is_balanced "$1"; do
    if ((SECONDS - begun > 120 * wait_factor)); then
      failures+=("fleet: $1 pods were not balanced after $((120 * wait_factor)) s")
      break
    fi
    sleep 4
  done
  echo "after $((SECONDS - begun)) s:" >&2
  cat "$work/balance" >&2
}

step_fleet() {
  start_over
  install --set auth.anonymous=true --set rebalance=auto
  start_fleet
  await_balanced 3
  upgrade --set replicaCount=5
  await_rollout
  await_balanced 5
  documented 'kubectl -n mqtt rollout restart statefulset/mqtt-covey'
  await_rollout
  await_balanced 5
  in_fleet touch /tmp/stop </dev/null
  eventually 120 in_fleet test -s /tmp/status </dev/null
  in_fleet grep -v '^{' /tmp/log </dev/null >&2
  [ "$(in_fleet cat /tmp/status </dev/null)" = 0 ] || failures+=("fleet: the load driver reported a fault")
  start_over
}
