# shellcheck shell=bash disable=SC2154,SC2034 # the variables belong to scripts/bench
# The scenario `features` of scripts/bench, which sources this file. The driver starts the brokers itself.

if ((cluster > 0)) || [ -n "$nodes$tls$flashmq" ] || ((${#covey_sets[@]} > 0)); then
  fail "features starts its own nodes, with their own settings"
fi

. "$root/scripts/lib/bench-postgres.sh"
. "$root/scripts/lib/bench-kafka.sh"

# The launcher of the distribution, because scripts/covey would add its check of the build to each command.
[ -n "${COVEY_DIST:-}" ] || "$root/scripts/covey" build --if-needed
options=(--launcher "${COVEY_DIST:-$root/modules/operations/cli/target/dist}/bin/covey" --scratch "$scratch" --base "$base")

if [[ "$brokers" == *mosquitto* ]]; then
  program=$(PATH=$PATH:/usr/sbin command -v mosquitto) || fail "mosquitto is not installed: apt-get install mosquitto"
  options+=(--mosquitto "$program")
fi
if program=$(command -v chromium); then
  options+=(--chromium "$program")
else
  echo "bench: the dashboard is not timed, because chromium is not installed" >&2
fi
if [[ "$targets" == *postgres* ]]; then
  start_postgres
  options+=(--postgres "jdbc:postgresql://127.0.0.1:$((base + 401))/postgres" --postgres-pid "${remote_pids[-1]}")
fi
if [[ "$targets" == *kafka* ]]; then
  start_kafka
  options+=(--kafka "127.0.0.1:$((base + 402))")
fi

driver features "${options[@]}" "${driver_options[@]}" | tee "$scratch/run" || fail "the run failed"
grep '^{' "$scratch/run" >>"${out:-/dev/null}"
