#!/bin/bash
# Fence agent. Like fence_sbd, it writes a reset message to the target's slot on the sbd disk. It first waits for the
# test's permission, so that the test can inspect a cluster whose fencing is pending, and decides who wins a fence race.
while IFS== read -r key value; do
  case $key in
    action) action=$value ;;
    plug) target=$value ;;
  esac
done
case $action in
  metadata) exec /usr/sbin/fence_watchdog ;;
  monitor) exec sbd -d /dev/vdc dump ;;
  off | reboot)
    echo "fence agent called for $target" >/dev/ttyS0
    until [ -e /run/allow-fencing ]; do sleep 1; done
    sbd -d /dev/vdc message "$target" reset && echo "fence agent succeeded for $target" >/dev/ttyS0
    ;;
  *) exit 1 ;;
esac
