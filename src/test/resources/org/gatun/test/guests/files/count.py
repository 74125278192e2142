"""Increments /mnt/counter under a POSIX lock while /run/counting exists. Prints each value once it is on disk."""
import fcntl
import os
import time

counter = os.open("/mnt/counter", os.O_RDWR)
while os.path.exists("/run/counting"):
    fcntl.lockf(counter, fcntl.LOCK_EX)
    value = int(os.pread(counter, 20, 0)) + 1
    # Without mutual exclusion, the other node would now read the same value.
    time.sleep(0.5)
    os.pwrite(counter, b"%d\n" % value, 0)
    os.fsync(counter)
    os.write(1, b"counter is now %d\n" % value)
    fcntl.lockf(counter, fcntl.LOCK_UN)
