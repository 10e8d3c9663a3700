# shellcheck shell=bash
# Runs long commands with a progress report, and reduces their failures to one line. ./quickstart, ./run-tests,
# ./release, ./mvnw and .ci/run source this file after they have set the variable root to the checkout.

state=${root:?}/.toolchain
job=
# All descendants of a step inherit this variable. Its name is unique, because a step may run these scripts again.
mark=SPIRULA_STEP_$$_$RANDOM$RANDOM=1
phases=()

fail() {
  echo "${0##*/}: $*" >&2
  exit 1
}

# Ends all processes that have the mark, such as the daemons of tests, which have left the process group. They get five
# seconds to clean up: a test's JVM removes its containers then.
end_descendants() {
  local round pids
  for ((round = 0; round < 50; round++)); do
    pids=$(grep -lasF "$mark" /proc/[0-9]*/environ | cut -d / -f 3) || true
    [ -n "$pids" ] || return 0
    # shellcheck disable=SC2086 # The list is split into pids.
    if [ $round = 0 ]; then kill -TERM $pids; elif [ $round -ge 25 ]; then kill -KILL $pids; fi 2> /dev/null || true
    sleep 0.2
  done
}

# Ends the running command with all its children, and waits until it has cleaned up.
interrupt() {
  trap '' INT TERM HUP
  if [ -n "$job" ]; then
    kill -TERM -- "-$job" 2> /dev/null || true
    local deadline=$((SECONDS + 30))
    { # The shell would report the signal.
      while kill -0 "$job" && [ $SECONDS -lt $deadline ]; do sleep 0.1; done
      ! kill -0 "$job" || kill -KILL -- "-$job"
      wait "$job"
    } 2> /dev/null || true
  fi
  end_descendants
  echo "${0##*/}: interrupted; run $0 again to continue" >&2
  exit 130
}
trap interrupt INT TERM HUP

# Keeps other scripts out of this checkout until this one ends, because they would write the same files.
lock_checkout() {
  [[ $root != *[:,\;#\\]* ]] || fail "class paths or ceph.conf cannot name $root: move it to a path without : , ; # \\"
  require_space 20
  { mkdir -p "$state" && : >> "$state/lock"; } 2> /dev/null || fail "cannot write to $state: use a checkout that you own"
  exec 9>> "$state/lock"
  if command -v flock > /dev/null && ! flock -n 9; then
    fail "./quickstart, ./run-tests, ./release or ./mvnw is running in this checkout: wait for it to end"
  fi
}

# Fails unless the checkout's file system has $1 MiB available.
require_space() {
  local available
  available=$(df -Pk "$root" | sed -n '2s/.* \([0-9][0-9]*\)  *[0-9][0-9]*% .*/\1/p')
  if [ -n "$available" ] && [ $((available / 1024)) -lt "$1" ]; then
    fail "the disk of $root is too full ($((available / 1024)) MiB available): free 2 GiB and run $0 again"
  fi
}

print_version() {
  sed -n 's|^  <version>\(.*\)</version>|Spirula \1|p' "$root/pom.xml"
}

require_linux() {
  [ "$(uname -s)" = Linux ] ||
    fail "the daemons need Linux or WSL 2; './mvnw -DskipTests install' builds the Java client and the JUnit extension"
}

# Starts a command in its own process group, so that 'interrupt' reaches its children, too.
start_job() {
  set -m
  "$@" < /dev/null 9>&- &
  job=$!
  set +m
}

# await_job PROGRESS: returns the job's exit code. Prints the output of the function PROGRESS every few seconds.
await_job() {
  local began=$SECONDS shown=$SECONDS code=0
  while kill -0 "$job" 2> /dev/null; do
    if [ $((SECONDS - began)) -lt 60 ]; then sleep 0.2; else sleep 1; fi || true
    if [ $((SECONDS - shown)) -ge "${progress_seconds:-5}" ]; then
      shown=$SECONDS
      printf '  %4d s  %s\n' $((SECONDS - began)) "$("$1" 2> /dev/null)"
    fi
  done
  wait "$job" || code=$?
  job=
  return "$code"
}

# Prints the clock ticks that this machine's processors have spent since the boot: in total, and idle.
processor_ticks() {
  local user=0 nice=0 system=0 idle=0 iowait=0 irq=0 softirq=0 steal=0
  [ ! -r /proc/stat ] || read -r _ user nice system idle iowait irq softirq steal _ < /proc/stat
  echo $((user + nice + system + idle + iowait + irq + softirq + steal)) $((idle + iowait))
}

# timed TITLE COMMAND...: runs a command, and adds a line with its duration and the idle time to the array phases.
timed() {
  local began=$SECONDS code=0 before after idle_percent
  read -r -a before <<< "$(processor_ticks)"
  "${@:2}" || code=$?
  read -r -a after <<< "$(processor_ticks)"
  idle_percent=$((100 * (after[1] - before[1]) / (after[0] - before[0] + 1)))
  phases+=("$(printf '%6d s %3d %% idle  %s' $((SECONDS - began)) $idle_percent "$1")")
  return "$code"
}

print_phases() { printf '%s\n' "$1" "${phases[@]}"; }

elapsed() { echo "$((SECONDS / 60)) min $((SECONDS % 60)) s"; }

# step TITLE NAME PROGRESS COMMAND...: runs a command with its output in the file $log, which is named after NAME.
step() {
  local progress=$3
  echo "$1"
  log=$state/$2.log
  shift 3
  start_job env "$mark" "$@" > "$log" 2>&1
  await_job "$progress"
}

# fail_step MESSAGE [OUTPUT]: ends the script after a failed step. Prints advice instead of the message if the output,
# by default the end of the log, shows a known cause.
fail_step() {
  local see="(log: ${log#"$root"/})" output=${2-$(tail -n 100 "$log")}
  local offline='resolv(e|ing) (host|proxy|'\'')|UnknownHost|Unknown host|name resolution|Name or service not known'
  offline+='|Network is unreachable|Connection (refused|reset|timed out)|(Failed|Unable) to connect|CONNECTION FAILED'
  require_space 20
  if grep -qE 'No space left|Disk quota exceeded' <<< "$output"; then
    fail "a disk is full: free 2 GiB for the checkout, $HOME and ${TMPDIR:-/tmp}, and run $0 again $see"
  elif grep -qiE 'PKIX|trustAnchors|certificate (problem|verif)|SSL peer certificate|is not trusted' <<< "$output"; then
    fail "a server's certificate is not trusted: install ca-certificates, with that of your proxy if any $see"
  elif grep -qiE "$offline|Could not transfer" <<< "$output"; then
    fail "a download failed: check the network (proxies: https_proxy and ~/.m2/settings.xml), and run $0 again $see"
  fi
  fail "$1 $see"
}
