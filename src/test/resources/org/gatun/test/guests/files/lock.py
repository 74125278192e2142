"""Takes a POSIX lock on /mnt/lock, or fails if it is busy. With the argument "hold", keeps it until it is killed."""
import fcntl
import os
import signal
import sys

fcntl.lockf(os.open("/mnt/lock", os.O_RDWR), fcntl.LOCK_EX | fcntl.LOCK_NB)
if sys.argv[1:] == ["hold"]:
    os.write(1, b"holding the POSIX lock\n")
    signal.pause()
