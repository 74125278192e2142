#!/usr/bin/env bash
# Usage: build-disks.sh DIRECTORY IMAGE
# Builds what changes between test runs: a disk with Gatun's image (gatun.img), and the initramfs (initrd) with files/.
set -euo pipefail
here=$(dirname "$(readlink -f "$0")")
"$here/build-root.sh" "$1"
cd "$1"
rm -rf gatun.img initramfs/files
mke2fs -q -t ext4 -O ^has_journal -d "$2" gatun.img 512M
cp -r "$here/files" initramfs/files
cat >initramfs/init <<'END'
#!/bin/busybox sh
/bin/busybox --install -s /bin
mount -t devtmpfs dev /dev
for module in /modules/*; do insmod "$module"; done
mount -t ext4 /dev/vda /root
cp -r /files /root
exec switch_root /root /bin/bash /files/init.sh
END
chmod +x initramfs/init
(cd initramfs && find . | cpio --quiet -o -H newc) >initrd
