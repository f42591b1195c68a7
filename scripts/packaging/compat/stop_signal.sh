# bash reads this file before each script, through BASH_ENV.
#
# Process 1 of a container ignores SIGTERM unless it has a handler. bash often replaces itself with
# its last command, but not in `etcd 2>&1` or `if ...; then etcd; fi`. The engine would then kill
# the server. A TERM trap does not help, because bash defers it until the server exits. An EXIT trap
# runs at once.
#
# With an EXIT trap, bash never replaces itself. So the trap is set only just before the server
# starts, when bash has already made that choice. A command in a variable may be the server too.
# A script's own traps take precedence.
# shellcheck shell=bash

_quorate_stop() {
  local process
  set +f
  for process in /proc/[0-9]*; do
    [[ $process/exe -ef /usr/bin/quorate ]] || continue
    kill "${process#/proc/}" || continue
    while [[ -e $process/exe ]]; do /usr/bin/sleep 0.05; done
  done
}

# Closing stderr keeps these commands out of the trace of `set -x`.
{
  [[ $$ != 1 ]] || trap '{
    case "${BASH_COMMAND//\"/} " in
      "etcd "* | "quorate "* | /*bin/"etcd "* | /*bin/"quorate "* | [A-Z]*=*" etcd "* | \
        [A-Z]*=*" /"*bin/"etcd "* | "env "*"etcd "* | "nice "*"etcd "* | "ionice "*"etcd "* | \
        "nohup "*"etcd "* | /opt/bitnami/scripts/etcd/*"run.sh "* | \$*)
        [[ $(trap -p EXIT) ]] || trap "{ _quorate_stop; } 2>&-" EXIT ;;
    esac
  } 2>&-' DEBUG
} 2>&-
