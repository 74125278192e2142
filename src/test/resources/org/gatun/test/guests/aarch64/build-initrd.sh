#!/usr/bin/env bash
# Usage: build-initrd.sh CHECKOUT JDK DEBIAN DIRECTORY COROSYNC.CONF
# Cross-builds Gatun's aarch64 image and Debian package in DIRECTORY, and the guest's file system, DIRECTORY/initrd.
# DEBIAN is the directory for build-root.sh.
set -euo pipefail
checkout=$1 jdk=$2 debian=$3 out=$4 configuration=$5
here=$(dirname "$0")
"$here/build-root.sh" "$debian"
rm -rf "$out/files"
mkdir -p "$out/files"
cd "$out/files"
"$checkout/tools/src/build/cross-image.sh" "$jdk" "$checkout/target/image" aarch64 "$debian/jdk" "$out/image"
GATUN_PACKAGE_COMPRESSION=none "$checkout/packaging/package.sh" "$out/image" . deb
aarch64-linux-gnu-gcc -O2 -o cpgrecorder "$checkout/src/test/c/cpgrecorder.c" \
  "$debian"/root/usr/lib/aarch64-linux-gnu/{libcpg.so.4,libquorum.so.5} -Wl,--allow-shlib-undefined
cp "$here/init" "$here/../files/console.sh" .
sed '/state_dir:/d; /logfile:/d' "$configuration" >corosync.conf
for tree in "$debian/root" .; do
  (cd "$tree" && find . | cpio --quiet -o -H newc -R 0:0)
done >"$out/initrd"
rm -r "$out/files"
