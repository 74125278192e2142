# Process 1 of a guest: starts the engine, sbd and pacemaker, then runs the commands that arrive on the console.
# The kernel command line sets $node (1 or 2) and $engine (the program to run).
# If a step fails, process 1 exits and the guest resets.
set -e
export PATH=/usr/sbin:/usr/bin:/sbin:/bin:/usr/local/bin
/bin/busybox --install -s /usr/local/bin
mount -t proc proc /proc
mount -t sysfs sys /sys
mount -t devtmpfs dev /dev
mkdir -p /dev/shm /var/lib/corosync /var/log/pacemaker /var/lib/pacemaker/{cib,pengine,cores,blackbox} /etc/pacemaker
mount -t tmpfs shm /dev/shm
mount -t ext4 -o ro /dev/vdb /opt/gatun
ln -sfn /run /var/run
stty -echo
hostname "node$node"
ip link set lo up
ip address add "10.78.0.$node/24" dev eth0
ip link set eth0 up

printf '%s\n' root:x:0:0::/:/bin/sh hacluster:x:100:100::/:/bin/false >/etc/passwd
printf '%s\n' root:x:0: haclient:x:100: >/etc/group
printf '%0256d' 0 >/etc/corosync/authkey
cp /files/corosync.conf /etc/corosync
cp /files/cib.xml /var/lib/pacemaker/cib
chown -R hacluster:haclient /var/lib/pacemaker /var/log/pacemaker
install -D /files/heartbeat.sh /usr/lib/ocf/resource.d/test/heartbeat
install /files/fence_watchdog.sh /usr/sbin/fence_watchdog
syslogd -n -S -l 6 -O - &

"$engine" -f &
engine_pid=$!
until corosync-cmapctl -g runtime.votequorum.this_node_id >/dev/null 2>&1; do
  kill -0 $engine_pid
  sleep 2
done

# The watchdog timeout is half of stonith-watchdog-timeout in cib.xml, as sbd(8) recommends.
export SBD_WATCHDOG_DEV=/dev/watchdog SBD_WATCHDOG_TIMEOUT=15 SBD_PACEMAKER=yes SBD_SYNC_RESOURCE_STARTUP=yes
export SBD_MOVE_TO_ROOT_CGROUP=no PCMK_logfile=none
sbd -p /run/sbd.pid watch &
pacemakerd &

while read -r command; do
  eval "$command"
  echo "command succeeded"
done
