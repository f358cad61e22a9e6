# shellcheck shell=bash disable=SC2154,SC2034 # the variables belong to scripts/bench
# The scenario `connected` of scripts/bench, which sources this file. See docs/internals/benchmarking.md.

if [ -n "$nodes$tls$flashmq" ] || ((cluster != 3)); then
  fail "connected starts its own three nodes, without TLS"
fi
# The driver's own JIT compilation would compete with that of the brokers.
driver_jvm=(-XX:TieredStopAtLevel=1)
steps_command=(connected --base "$base" --scripts "$root/scripts" --cluster-dir "$scratch/cluster" "${driver_options[@]}")
driver "${steps_command[@]}" --dry-run
export COVEY_JAVA_OPTS="-Xmx6g ${COVEY_JAVA_OPTS:-}"

# The nodes run a copy of the distribution with one more jar, which opens the tunnel ports.
[ -n "${COVEY_DIST:-}" ] || "$root/scripts/covey" build --if-needed
cp -a --reflink=auto "${COVEY_DIST:-$root/modules/operations/cli/target/dist}" "$scratch/dist"
export COVEY_DIST=$scratch/dist
mkdir -p "$scratch/launcher/META-INF/services" ${logs:+"$logs"}
echo io.covey.benchmarks.tunnel.TunnelLauncher >"$scratch/launcher/META-INF/services/io.vertx.core.spi.VertxServiceProvider"
jar --create --file "$COVEY_DIST/lib/zz-tunnel.jar" -C "$scratch/launcher" META-INF -C "$module/target/classes" io/covey/benchmarks/tunnel

keep_logs() {
  local node
  [ -n "$logs" ] && [ -n "$cluster_is_up" ] || return 0
  for node in 1 2 3; do cat "$scratch/cluster/$node"/{log.earlier,log} >"$logs/node$node.log"; done
}
trap 'keep_logs || true; clean_up' EXIT

covey_sets=(--set node.stop-timeout=540 "${covey_sets[@]}")
start_covey
status=0
driver "${steps_command[@]}" | tee "$scratch/run" | grep --line-buffered -v '^{' || status=$?
grep '^{' "$scratch/run" >>"${out:-/dev/null}" || status=1
while read -r node pid; do
  awk -v node="$node" '/^VmHWM:/ { printf "node %s: peak resident memory %.0f MB\n", node, $2 * 1024 / 1e6 }' "/proc/$pid/status"
done < <(on_cluster status | sed -n 's/^node \([0-9]*\) runs, pid \([0-9]*\),.*/\1 \2/p')
((status == 0)) || exit "$status"
