# shellcheck shell=bash
# Functions with which .ci/run and .ci/full run their stages. The script goes on after a failed stage, but its exit code is then 1.
# At the end, stages that still run are stopped, the results of all stages are printed, and the folder $scratch is deleted.
: "${scratch:?}"
declare -A running=()
failed_stages=()
stages_commit=$(git describe --always --dirty --exclude '*')

# run_timed NAME COMMAND...: runs in a subshell of its own, which the first failed command ends.
run_timed() {
  stage_name=$1 SECONDS=0
  shift
  # After SIGKILL, the script cannot stop its stages, so each of them watches it.
  { while kill -0 $$ 2> /dev/null; do sleep 1; done; kill 0; } > /dev/null 2>&1 &
  watcher=$!
  trap 'kill "$watcher" 2> /dev/null || :; echo "$SECONDS" > "$scratch/$stage_name.seconds"' EXIT
  echo "== $stage_name"
  "$@"
}

# In the background, because "set -e" has no effect inside of a condition. A process group lets "finish" stop the children too.
launch() {
  set -m
  run_timed "$@" < /dev/null &
  set +m
  running[$1]=$!
}

# stage NAME COMMAND...: runs a command, and notes its result.
stage() {
  launch "$@"
  await "$1"
}

# start NAME COMMAND...: runs a stage beside others. It must be awaited, which prints its output.
start() {
  launch "$@" > "$scratch/$1.log" 2>&1
}

await() {
  local result=passed
  wait "${running[$1]}" || { result=FAILED && failed_stages+=("$1"); }
  unset "running[$1]"
  [ ! -e "$scratch/$1.log" ] || cat "$scratch/$1.log"
  printf '%-18s %s %5s s  %s\n' "$1" "$result" "$(cat "$scratch/$1.seconds")" "$stages_commit" | tee -a "$scratch/results"
}

end_if_failed() {
  [ "${#failed_stages[@]}" = 0 ] || exit 1
}

finish() {
  local name
  for name in "${!running[@]}"; do
    kill -- "-${running[$name]}" 2> /dev/null || :
    wait "${running[$name]}" || :
    [ ! -e "$scratch/$name.log" ] || cat "$scratch/$name.log"
  done
  echo "== Results after $SECONDS s"
  cat "$scratch/results"
  rm -rf "$scratch" || :
  end_if_failed
}

: > "$scratch/results"
trap finish EXIT
trap 'exit 130' HUP INT TERM
