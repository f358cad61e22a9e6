# shellcheck shell=bash
# Runs a program of the module integration-tests against a build of this checkout. Sourced by soak and upgrade-test.

root=$(cd "$(dirname "${BASH_SOURCE[0]}")/../.." && pwd)
module=$root/modules/testing/integration-tests

is_fresh() {
  [ -d "$module/target/harness-lib" ] && [ -f "$module/target/harness-classpath" ] &&
    [ -d "$root/modules/operations/cli/target/dist/lib" ] || return 1
  [ -z "$(find "$root/pom.xml" "$root"/modules/*/*/pom.xml "$root"/modules/*/*/src/main "$module/src/test" \
    -newer "$module/target/harness-lib" -print -quit)" ]
}

build_harness() {
  ! is_fresh || return 0
  echo "${0##*/}: building" >&2
  (cd "$root" && mvn -q -B -DskipTests -Dspotless.check.skip=true -pl modules/testing/integration-tests -am package) >&2 \
    || return 2
  touch "$module/target/harness-lib"
}

# usage: run_harness CLASS [ARGUMENT...], with a class name relative to io.covey.it
run_harness() {
  local main=$1 name=${0##*/} status=0 work
  shift
  build_harness || return 2
  # The nodes run from a copy, so that a concurrent build cannot replace their jars.
  work=$(mktemp -d "${TMPDIR:-/tmp}/covey-$name.XXXXXX")
  cp -r "$root/modules/operations/cli/target/dist" "$work/dist"
  java -ea -XX:TieredStopAtLevel=1 -Dcovey.dist="$work/dist/lib" -Dcovey.work="$work/nodes" \
    -cp "$module/target/test-classes:$root/modules/testing/testkit/target/classes:$module/target/harness-lib/*:$work/dist/lib/*:$(<"$module/target/harness-classpath")" \
    "io.covey.it.$main" "$@" || status=$?
  # Status 1 is a failed check, which the logs and data of the nodes explain.
  if [ "$status" -ne 1 ]; then rm -rf "$work"; fi
  return "$status"
}
