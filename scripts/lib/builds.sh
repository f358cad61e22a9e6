# shellcheck shell=bash disable=SC2154 # the caller defines root and fail
# Builds other commits, for scripts/upgrade-test and scripts/bench.

builds=$root/modules/testing/integration-tests/target/builds

# The directory with the jars of a distribution, or of a commit, which is built once.
jars_of() {
  if [ -d "$1/lib" ]; then
    (cd "$1/lib" && pwd)
    return
  fi
  local commit tree module options=(-DskipTests -Dspotless.check.skip=true)
  commit=$(git -C "$root" rev-parse --verify --quiet "$1^{commit}") \
    || fail "'$1' is not allowed; expected ${other_builds:-}a commit, a tag, or the directory of a distribution, which has lib"
  if [ ! -d "$builds/$commit" ]; then
    echo "${0##*/}: building $1" >&2
    tree=$(mktemp -d "${TMPDIR:-/tmp}/covey-build.XXXXXX")
    git clone -q --shared --no-checkout "$root" "$tree"
    git -C "$tree" checkout -q --detach "$commit"
    # The module that assembles the distribution differs between commits.
    module=$(cd "$tree" && find modules -path '*/src/main/dist')
    module=${module%/src/main/dist}
    module=${module:-modules/server}
    if grep -q '<id>fast</id>' "$tree/pom.xml"; then options+=(-Pfast); fi
    (cd "$tree" && mvn -q -B "${options[@]}" -pl "$module" -am package) >&2 || fail "cannot build $1 in $tree"
    mkdir -p "$builds"
    mv "$tree/$module/target/dist" "$builds/$commit"
    rm -rf "$tree"
  fi
  echo "$builds/$commit/lib"
}
