# Bash functions that select the engine of corosync.service and restart it safely. Sourced by switch.sh and by the
# packages' hook, which set $home. They need no JVM while C corosync is installed, so the way back always works.
export PATH=/usr/sbin:/usr/bin:/sbin:/bin LC_ALL=C
umask 022
unit=corosync.service
# The unit runs Gatun if and only if this file exists.
drop_in=/etc/systemd/system/$unit.d/gatun.conf
# Files that take the place of corosync's on a host without it, by their installed paths.
standalone=$home/standalone
unit_marker='# Installed by Gatun because corosync is not installed. To change it, use "systemctl edit".'
# Added to the protocol's timeouts, and the limit for one query of the engine.
grace_s=30
# Pacemaker's default join-integration-timeout.
pacemaker_join_s=180
force=

log() { echo "gatun: $*"; }
warn() { log "$@" >&2; }
die() { warn "$@"; exit 1; }

has_systemd() { [ -d /run/systemd/system ]; }
property() { systemctl show --value --property="$2" -- "$1"; }
is_running() { has_systemd && [[ $(property "$1" ActiveState) =~ ^(active|activating|reloading|deactivating)$ ]]; }
query() { timeout -s KILL $grace_s "$@" 2>/dev/null; }

# Usage: lock [SECONDS]. Takes the node's switch lock, waiting at most this long.
lock() {
  # Any user who can open the file can hold the lock.
  (umask 077 && : >>/run/gatun-switch.lock) && exec 9>/run/gatun-switch.lock && flock -w "${1:-0}" 9 ||
    die "another switch is in progress on this node"
}

# Succeeds if some installation of Gatun has put this file in place of corosync's.
is_standalone_file() {
  [[ $(readlink "$1") = */standalone$1 ]] || { [[ $1 = *.service ]] && grep -qsxF "$unit_marker" "$1"; }
}

has_c_corosync() { [ -x /usr/sbin/corosync ] && ! is_standalone_file /usr/sbin/corosync; }

# An engine is identified by the directory of a Gatun installation, or by the empty string for C corosync.
selected_engine() { sed -n 's|^ExecStart=\(.*\)/sbin/gatund .*|\1|p' $drop_in 2>/dev/null; }
engine_name() { if [ -n "$1" ]; then echo "Gatun ($1)"; else echo 'C corosync'; fi; }

# Provides corosync's commands, units and man pages from the selected Gatun if corosync is not installed. No package owns
# these files, so installing corosync simply overwrites them. Files of other origin are never touched.
sync_standalone_files() {
  local engine path source is_needed= logs=/var/log/cluster
  [ ! -e /etc/debian_version ] || logs=/var/log/corosync
  engine=$(selected_engine)
  if [ -n "$engine" ] && ! has_c_corosync; then
    is_needed=yes
    mkdir -p /etc/corosync/uidgid.d /var/lib/corosync $logs || return
  fi
  for path in $(find "$standalone" ! -type d -printf '/%P\n' 2>/dev/null); do
    source=$engine/standalone$path
    is_standalone_file "$path" || { [ -n "$is_needed" ] && [ ! -e "$path" ] && [ ! -L "$path" ]; } || continue
    # logrotate rejects a second rule for the same log.
    if [ -z "$engine" ] || [ ! -e "$source" ] ||
      { [ "$path" = /etc/logrotate.d/gatun ] && { [ -z "$is_needed" ] || [ -e /etc/logrotate.d/corosync ]; }; }; then
      rm -f "$path"
    elif [[ $path = *.service ]]; then
      # A copy, because enabling a linked unit would hide corosync's for good. systemd rejects directories that are links.
      mkdir -p "${path%/*}" && sed -e "1i $unit_marker" -e "s/^LogsDirectory=.*/LogsDirectory=${logs##*/}/" \
        -e "$([ ! -L /var/lib/corosync ] || echo /^StateDirectory=/d)" -e "$([ ! -L $logs ] || echo /^LogsDirectory=/d)" \
        "$source" >"$path.new" && mv "$path.new" "$path"
    else
      mkdir -p "${path%/*}" && ln -sfT "$source" "$path"
    fi || return
  done
  ! has_systemd || systemctl daemon-reload
}

# Makes the unit run the given engine from its next start.
select_engine() {
  if [ -n "$1" ]; then
    mkdir -p ${drop_in%/*} && printf '%s\n' '# Written by "gatun switch". "gatun switch --back" removes it.' '[Service]' \
      'EnvironmentFile=-/etc/default/gatun' 'EnvironmentFile=-/etc/sysconfig/gatun' \
      'ExecStart=' "ExecStart=$1/sbin/gatund -f \$COROSYNC_OPTIONS" >$drop_in.new && sync $drop_in.new && mv $drop_in.new $drop_in || return
  else
    rm -f $drop_in || return
    rmdir ${drop_in%/*} 2>/dev/null
  fi
  sync_standalone_files
}

# Prints the unit's effective command line.
unit_command() { property $unit ExecStart | sed -n 's/.* argv\[\]=\([^;]*\) ;.*/\1/p'; }

# Prints the path of the unit's corosync.conf.
configuration_file() {
  local options
  options=$(! has_systemd || property $unit Environment; grep -hs '^ *COROSYNC_OPTIONS=' /etc/{default,sysconfig}/corosync)
  if [[ ${options//[\"\']/ } =~ .*COROSYNC_OPTIONS=(.*\ )?-f?c\ *([^[:space:]]+) ]]; then
    echo "${BASH_REMATCH[2]}"
  else
    echo /etc/corosync/corosync.conf
  fi
}

members() { query corosync-cmapctl runtime.members. | sed -n 's/^runtime\.members\.\([0-9]*\)\.status .* = joined$/\1/p' | sort; }

# Reads the configuration file if the engine does not respond.
is_two_node() {
  { query corosync-quorumtool -s | grep '^Flags:' || cat "$(configuration_file)"; } | grep -qE '^Flags:.*2Node|^\s*two_node\s*:\s*1'
}

# The running engine keeps the value with which it started, whatever the file has now.
requires_session_keys() {
  grep -qsE '^\s*session_keys\s*:\s*required' "$(configuration_file)" ||
    { is_running $unit && query corosync-cmapctl -g gatun.session_keys | grep -q '= required$'; }
}

# Usage: await SECONDS COMMAND…. Repeats the command until it succeeds.
await() {
  local deadline=$((SECONDS + $1))
  until "${@:2}"; do
    ((SECONDS < deadline)) || return
    sleep 1
  done
}

# The same test as in WatchdogLimit. Unlike the state of its unit, it also finds an sbd that was started by hand.
is_sbd_running() { [ -e /run/sbd.pid ]; }

is_quorate() { query corosync-quorumtool -s | grep -q '^Quorate: *Yes'; }

is_pacemaker_online() {
  query crm_mon -1 --output-as=xml | grep -F "<node name=\"$(query crm_node -n)\"" | grep -q ' online="true" .* pending="false"'
}

# Prints why stopping the engine now would get a node fenced.
fencing_hazards() {
  local lockspaces resources
  lockspaces=$(ls /sys/kernel/dlm 2>/dev/null | paste -sd' ')
  [ -z "$lockspaces" ] || echo "DLM lockspaces are in use ($lockspaces): put the node in standby, or unmount GFS2 and stop shared volume groups"
  [ ! -e /run/watchdog-mux.active ] ||
    echo "the watchdog of Proxmox VE HA is armed: run \"systemctl stop pve-ha-lrm\", then \"systemctl stop pve-ha-crm\""
  if is_sbd_running && is_running pacemaker.service; then
    if ! resources=$(query crm_mon -1 --output-as=xml --node="$(query crm_node -n)"); then
      echo "sbd is running, and pacemaker does not report its resources: see \"crm_mon -1\""
    elif grep '<resource .* active="true"' <<<"$resources" | grep -q ' managed="false"'; then
      echo "sbd resets a node on which pacemaker stops with active resources: disable maintenance mode and manage all resources"
    fi
  fi
  # Does sbd watch the membership, but no disk? It has a watcher process for each.
  if grep -qsa '^sbd: watcher: Cluster' /proc/[0-9]*/cmdline && ! grep -qsa '^sbd: watcher: /' /proc/[0-9]*/cmdline &&
    is_two_node; then
    echo "with two_node, sbd without a disk resets the other node when this one leaves: add an sbd disk or a quorum device"
  fi
}

# Prints why stopping the engine now would cost the cluster its quorum.
quorum_hazards() {
  query corosync-quorumtool -s -i | awk '
    /^Quorate:/ { quorate = $2 == "Yes" }  /^Nodes:/ { nodes = $2 }  /^Quorum:/ { quorum = $2 }
    /^Expected votes:/ { expected = $3 }  /^Total votes:/ { total = $3 }  /\(local\)/ { own = $2 }
    END {
      if (quorate && nodes > 1 && total - own < quorum)
        print "the other nodes would lose quorum: they need " quorum " votes and have " total - own
      else if (quorate && nodes == 1 && total < expected)
        print "this is the last running node, and it may not regain quorum alone"
    }'
}

# Succeeds if the engine can stop safely, and logs the reasons otherwise.
may_stop() {
  local hazards hazard
  hazards=$(fencing_hazards; [ -n "$force" ] || quorum_hazards)
  [ -n "$hazards" ] || return 0
  while read -r hazard; do warn "cannot stop the engine: $hazard"; done <<<"$hazards"
  return 1
}

# Succeeds unless this installation would encrypt otherwise than the running engine, and logs the remedy.
keeps_encryption() {
  local finding
  finding=$("$home/bin/gatun" adopt "$(configuration_file)" 2>/dev/null | sed -n 's/^  error  *encryption: //p')
  [ -z "$finding" ] || { warn "cannot replace the engine: $finding"; return 1; }
}

. "$home/lib/totem-setting.sh"
setting() { totem_setting "$(configuration_file)" "$1"; }

# Prints the line that the file needs for C corosync to encrypt as Gatun does, if any. CryptoAlgorithms has the same rules.
line_for_corosync() {
  local cipher stated
  cipher=$(setting crypto_cipher) stated=$(setting secauth)$cipher
  if [[ $cipher = *-cbc ]]; then
    echo "crypto_cipher: aes${cipher//[^0-9]/}"
  elif [ -n "$stated" ] || [[ $(setting transport) = udp* ]] || [ ! -e "$(configuration_file)" ]; then
    return
  elif [ -n "$(setting crypto_hash)" ]; then
    ! corosync -v | grep -q enforce_encryption || echo 'crypto_cipher: none'
  elif ! corosync -v | grep -q enforce_encryption && ! query corosync-cmapctl -m stats -g stats.engine.key_fingerprint | grep -q '= $'; then
    echo 'secauth: on'
  fi
}

# Adds the running units that systemd stops together with the given one to $dependents.
find_dependents() {
  local other
  for other in $(property "$1" RequiredBy,RequisiteOf,BoundBy,ConsistsOf); do
    if [[ " $unit ${dependents[*]} " != *" $other "* ]] && is_running "$other"; then
      dependents+=("$other")
      find_dependents "$other"
    fi
  done
}

start_dependents() {
  local other units=()
  for other in "${dependents[@]}"; do
    # sbd starts only as a dependency of corosync.service.
    [ "$(property "$other" RefuseManualStart)" = yes ] || units+=("$other")
  done
  [ ${#units[@]} = 0 ] || { log "starting ${units[*]}"; systemctl start -- "${units[@]}"; }
}

stop_engine() {
  local other
  systemctl stop $unit || return
  # sbd is not ordered against the engine, and must have closed its watchdog before the next start.
  for other in "${dependents[@]}"; do
    while [ "$(property "$other" ActiveState)" = deactivating ]; do sleep 0.2; done
  done
}

# Starts the selected engine, and waits up to $join_timeout_s until its ring contains $expected_members.
start_engine() {
  local name missing deadline
  name=$(engine_name "$(selected_engine)")
  log "starting $name"
  systemctl reset-failed $unit 2>/dev/null
  systemctl start $unit
  deadline=$((SECONDS + join_timeout_s))
  while systemctl --quiet is-active $unit; do
    missing=$(comm -23 <(echo "$expected_members") <(members) | paste -sd' ')
    [ -n "$missing" ] || return 0
    ((SECONDS < deadline)) || { warn "$name formed no ring with node $missing in $join_timeout_s s"; return 1; }
    sleep 0.2
  done
  warn "$name failed to start: see \"journalctl -u $unit\""
  return 1
}

# Usage: restart_with ENGINE FALLBACK. Replaces the running engine. If ENGINE does not rejoin the ring, starts FALLBACK
# and fails. Pacemaker and the other dependents start only after the node has rejoined: alone, it might fence its peers.
restart_with() {
  local dependents=() expected_members join_timeout_s status=0
  may_stop || return
  # A lost terminal or a caller's timeout must not leave the node half switched.
  trap '' HUP INT QUIT TERM PIPE
  find_dependents $unit
  if is_running pacemaker.service; then
    log "stopping pacemaker.service"
    # Moving the resources can take minutes, so check again. After a stop timeout, pacemaker is still running.
    systemctl stop pacemaker.service && [ "$(property pacemaker.service Result)" != timeout ] && may_stop ||
      { start_dependents; return 1; }
  fi
  expected_members=$(members)
  join_timeout_s=$(query corosync-cmapctl -g runtime.config.totem.{token,consensus} |
    awk -v grace=$grace_s '{ ms += $NF } END { print grace + int(2 * ms / 1000) }')
  log "stopping $unit"
  stop_engine || { start_dependents; return 1; }
  if ! { select_engine "$1" && start_engine; }; then
    status=1
    if [ "$1" = "$2" ] || ! { warn "rolling back"; stop_engine; select_engine "$2" && start_engine; }; then
      warn "this node has not rejoined the cluster${dependents:+; not started: ${dependents[*]}}"
      warn "see \"journalctl -u $unit\", and compare corosync.conf and authkey with those of the other nodes"
      return 1
    fi
  fi
  # An engine that hung has not reported its members.
  if [ -z "$expected_members" ] && ! await "$join_timeout_s" is_quorate; then
    warn "this node has no quorum${dependents:+; not started: ${dependents[*]}}"
    return 1
  fi
  start_dependents || status=1
  # Until the node is online, the cluster does not know of the resources that maintenance mode has left running here.
  if [[ " ${dependents[*]} " = *' pacemaker.service '* ]] && ! await $((join_timeout_s + pacemaker_join_s)) is_pacemaker_online; then
    warn "\"crm_mon -1\" does not show this node online; do not disable maintenance mode until it does"
    status=1
  fi
  log "this node runs $(engine_name "$(selected_engine)")"
  return $status
}

# Succeeds if the files of the running engine have been replaced. It need not respond.
is_outdated() { [[ $(readlink "/proc/$(property $unit MainPID)/exe") = *' (deleted)' ]]; }

restart_other_services() { ! has_systemd || systemctl try-restart gatun-metrics.service 'gatun-store@*.service'; }

# Replaces an engine that runs on replaced files, and the services of the same installation.
restart_outdated() {
  keeps_encryption && may_stop || return
  restart_other_services
  restart_with "$home" "$({ has_c_corosync && [ -z "$(line_for_corosync)" ]; } || echo "$home")"
}

# Selects an engine for a unit that is not running, and leaves it stopped.
select_for_next_start() {
  select_engine "$1" && log "$unit is not running; its next start runs $(engine_name "$1")"
}

# Prints a path through which a user other than root could modify this installation.
untrusted_path() {
  local parent=$home writable=(! -type l '(' ! -uid 0 -o ! -perm -1000 '(' -perm -002 -o -perm -020 ! -gid 0 ')' ')')
  {
    find "$home" "${writable[@]}"
    while parent=${parent%/*}; [ -n "$parent" ]; do find "$parent" -maxdepth 0 "${writable[@]}"; done
  } | sed -n 1p
}

switch_to_gatun() {
  local previous file other
  previous=$(selected_engine)
  [[ $home =~ ^[[:alnum:]/._+~-]+$ ]] || die "$home contains characters that are not supported in a unit file"
  file=$(untrusted_path)
  [ -z "$file" ] || die "a user other than root can modify $file, and the unit would run it as root"
  has_c_corosync || [ -d "$standalone" ] || die "corosync is not installed: install Gatun from a package or the tarball"
  if has_systemd; then
    systemctl daemon-reload
    [[ $(unit_command) =~ ^([^\ ]*/(corosync|gatund)\ -f(\ \$COROSYNC_OPTIONS)?)?$ ]] ||
      die "$unit has a custom command, \"$(unit_command)\": move its options to COROSYNC_OPTIONS"
    for other in $(property $unit DropInPaths); do
      [[ ${other##*/} > ${drop_in##*/} ]] && grep -q '^ *ExecStart *=' "$other" && die "$other would override Gatun's ExecStart="
    done
  fi
  if [ "$previous" = "$home" ] && is_running $unit && is_outdated; then
    restart_outdated
    return
  elif [ "$previous" = "$home" ]; then
    log "$unit is already switched to $(engine_name "$home")"
    sync_standalone_files
    return
  fi
  # Refuse before the migration check can report that the node is ready. That check covers quorum itself.
  ! is_running $unit || force=yes may_stop || return
  file=$(configuration_file)
  if [ -e "$file" ] || is_running $unit; then
    "$home/bin/gatun" adopt "$file" || { [ -n "$force" ] && keeps_encryption; } || die "the migration check failed; nothing was changed"
  fi
  if is_running $unit; then restart_with "$home" "$previous"; else select_for_next_start "$home"; fi
}

switch_back() {
  local file line fallback=
  has_c_corosync || die "C corosync is not installed: install the package corosync first"
  [ -e $drop_in ] || { log "$unit is not switched to Gatun"; return; }
  if requires_session_keys; then
    warn "the other nodes would refuse C corosync: remove \"session_keys: required\" on all nodes and restart them one at a time"
    [ -n "$force" ] || ! is_running $unit || return
  fi
  line=$(line_for_corosync)
  [ -z "$line" ] || die "C corosync would encrypt differently: put \"$line\" in the totem section of $(configuration_file) first"
  if is_running $unit; then
    if [ -z "$force" ]; then
      file=$(configuration_file) fallback=$(selected_engine)
      corosync -t -c "$file" >/dev/null 2>&1 || die "C corosync rejects the configuration: see \"corosync -t -c $file\""
    fi
    restart_with '' "$fallback"
  elif has_systemd && systemctl --quiet is-failed $unit && [ -z "$(ls /sys/kernel/dlm 2>/dev/null)" ]; then
    # Gatun has crashed or cannot start. With abandoned DLM lockspaces, the node needs a reboot instead.
    select_engine '' && expected_members= join_timeout_s=0 start_engine &&
      log "this node runs C corosync; start the services that have stopped, such as pacemaker"
  else
    select_for_next_start ''
  fi
}
