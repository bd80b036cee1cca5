# shellcheck shell=bash
# Functions with which .ci/run runs its stages, some of them side by side. A stage that fails ends the script, which needs "set -e".
# At the end, stages that still run are stopped, the seconds of all stages are printed, and the folder $scratch is deleted.
: "${scratch:?}"
declare -A running=()

# stage NAME COMMAND...: runs a command, and notes its time.
stage() {
  local name=$1 began=$SECONDS
  shift
  echo ".ci/run: $name"
  "$@"
  printf '%6d %6d  %s\n' "$began" $((SECONDS - began)) "$name" >> "$scratch/seconds"
}

# start NAME COMMAND...: runs a stage in the background. It must be awaited.
start() {
  # A process group of its own lets "finish" stop its children too.
  set -m
  stage "$@" < /dev/null > "$scratch/$1.log" 2>&1 &
  set +m
  running[$1]=$!
}

# await NAME: waits for a stage in the background, prints its output, and fails if it has failed.
await() {
  local status=0
  wait "${running[$1]}" || status=$?
  unset "running[$1]"
  cat "$scratch/$1.log"
  [ "$status" = 0 ] || echo ".ci/run: $1 FAILED" >&2
  return "$status"
}

finish() {
  local name
  for name in "${!running[@]}"; do
    kill -- "-${running[$name]}" 2> /dev/null || :
    wait "${running[$name]}" || :
    cat "$scratch/$name.log"
  done
  echo "The stages that passed, in seconds:"
  printf '%6s %6s\n' began took
  sort -n "$scratch/seconds"
  printf '%6d %6d  %s\n' 0 "$SECONDS" "in all"
  rm -rf "$scratch" || :
}

: > "$scratch/seconds"
trap finish EXIT
