# Starts the engine, diskless sbd and pacemaker without systemd. The kernel command line sets $engine, the program to run.
# A third disk holds the state directory. With $isolated, only the engine starts, and it reaches no other node.
mount -t ext4 -o ro /dev/vdb /opt/gatun
[ ! -e /dev/vdc ] || mount -t ext4 /dev/vdc /var/lib/corosync
[ -z "$isolated" ] || nft 'add table inet f; add chain inet f i { type filter hook input priority 0; }; add rule inet f i iif eth0 drop'
busybox syslogd -n -S -l 6 -O - &

"$engine" -f &
engine_pid=$!
until corosync-cmapctl -g runtime.votequorum.this_node_id >/dev/null 2>&1; do
  kill -0 $engine_pid
  sleep 2
done
[ -z "$isolated" ] || . /files/console.sh
if [ "$quorum" = qdevice ]; then
  mkdir -p /run/corosync-qdevice
  corosync-qdevice -f &
fi

# The watchdog timeout is half of stonith-watchdog-timeout in diskless.xml, as sbd(8) recommends.
export SBD_WATCHDOG_DEV=/dev/watchdog SBD_WATCHDOG_TIMEOUT=15 SBD_PACEMAKER=yes SBD_SYNC_RESOURCE_STARTUP=yes
export SBD_MOVE_TO_ROOT_CGROUP=no PCMK_logfile=none
sbd -p /run/sbd.pid watch &
pacemakerd &
. /files/console.sh
