# Process 1 of a guest. The kernel command line sets $node (1 to 3), $quorum (the name of a .conf file) and $stack (the
# name of a script and of its CIB). If a step fails, process 1 exits and the guest resets.
set -e
export PATH=/usr/sbin:/usr/bin
mount -t proc proc /proc
mount -t sysfs sys /sys
mount -t devtmpfs dev /dev
mkdir /dev/shm
mount -t tmpfs shm /dev/shm
hostname "node$node"
busybox ip link set lo up
busybox ip address add "10.77.0.1$node/24" dev eth0
busybox ip link set eth0 up

if [ ! -e /var/lib/pacemaker/cib/cib.xml ]; then
  (umask 077 && printf '%0256d' 0 >/etc/corosync/authkey)
  cp "/files/$quorum.conf" /etc/corosync/corosync.conf
  install -o hacluster -g haclient -m 600 "/files/$stack.xml" /var/lib/pacemaker/cib/cib.xml
  install -D /files/heartbeat.sh /usr/lib/ocf/resource.d/test/heartbeat
  install /files/fence_watchdog.sh /usr/sbin/fence_watchdog
fi
. "/files/$stack.sh"
