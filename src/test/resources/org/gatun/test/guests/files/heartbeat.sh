#!/bin/bash
# OCF resource agent. The resource is a process that writes its process ID to the console five times a second.
pid_file=/run/heartbeat.pid
case $1 in
  start)
    # A read that times out costs the emulator much less than starting sleep(1).
    mkfifo /run/heartbeat.fifo
    while echo "heartbeat of process $BASHPID"; do read -r -t 0.2; done <>/run/heartbeat.fifo >/dev/ttyS0 2>&1 &
    echo $! >$pid_file
    ;;
  stop)
    [ ! -e $pid_file ] || kill -KILL "$(<$pid_file)"
    rm -f $pid_file /run/heartbeat.fifo
    ;;
  monitor) [ -e $pid_file ] || exit 7 ;;
  meta-data) echo '<resource-agent name="heartbeat"><version>1.1</version><parameters/><actions/></resource-agent>' ;;
  *) exit 3 ;;
esac
