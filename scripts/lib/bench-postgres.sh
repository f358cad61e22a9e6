# shellcheck shell=bash disable=SC2154,SC2034 # the variables belong to scripts/bench
# Starts the PostgreSQL of the scenarios `sinks` and `features` with its default settings, which include synchronous commits.

start_postgres() {
  local bin user=() data=$scratch/postgres
  bin=$(find /usr/lib/postgresql/*/bin -maxdepth 0 2>/dev/null | sort -V | tail -n 1) ||
    fail "PostgreSQL is not installed: apt-get install postgresql"
  mkdir "$data"
  if ((EUID == 0)); then
    user=(setpriv --reuid=postgres --regid=postgres --clear-groups)
    chmod a+x "$scratch"
    chown postgres "$data"
  fi
  (cd / && "${user[@]}" "$bin/initdb" -D "$data" -U bench -A trust -E UTF8 --locale=C --no-sync >/dev/null)
  (cd / && exec "${user[@]}" "$bin/postgres" -D "$data" -k '' -h 127.0.0.1 -p $((base + 401))) >"$scratch/postgres.log" 2>&1 &
  remote_pids+=($!)
  await 60 PostgreSQL "$!" "$scratch/postgres.log" "$bin/pg_isready" -q -h 127.0.0.1 -p $((base + 401))
}
