# Boots systemd. The test starts Debian's units of corosync, sbd, pacemaker, DLM and lvmlockd.
# Disks: vdb is Gatun's package. vdc (sbd), vdd (GFS2) and vde (LVM) are shared with the other node.
units=/etc/systemd/system
if [ ! -e $units/console.service ]; then
  cp /files/console.service $units
  install /files/fence_disk.sh /usr/sbin/fence_disk
  printf '%s\n' SBD_DEVICE=/dev/vdc SBD_MOVE_TO_ROOT_CGROUP=no 'SBD_OPTS="-I 10"' >>/etc/default/sbd
  echo PCMK_logfile=none >>/etc/default/pacemaker
  sed -i 's/to_syslog: no/to_syslog: yes/' /etc/corosync/corosync.conf
  echo 'global { use_lvmlockd = 1 } activation { monitoring = 0 udev_sync = 0 udev_rules = 0 }' >/etc/lvm/lvm.conf
  mkdir -p /etc/dlm
  # One guest may boot much later than the other.
  echo enable_startup_fencing=0 >/etc/dlm/dlm.conf
  echo DefaultTimeoutStartSec=300 >>/etc/systemd/system.conf
  systemctl -q --root=/ enable sbd
  # The rest of the boot process is slow under emulation, and not needed.
  rm -r /lib/systemd/system/{sysinit,sockets,timers}.target.wants /lib/systemd/system-generators /var/log/journal
fi
# What systemd-tmpfiles and udev would create.
mount -t tmpfs -o mode=755 run /run
mkdir -p /run/lvm /run/lock/lvm
ln -s . /dev/misc
modprobe -a gfs2 dm_mod
# Kernel messages reach the console through the journal. Printed directly, they would split other lines.
dmesg -n 1
exec /lib/systemd/systemd --unit=console.service --show-status=no
