#!/usr/bin/env bash
# Usage: build-root.sh DIRECTORY
# Builds the guests' kernel (vmlinuz), root file system (root.img) and initramfs tree (initramfs/) from this machine's
# Debian release and mirrors. Does nothing if this version of the script has already built them. Requires root.
set -euo pipefail
out=$1
stamp=$(cat "$0" /etc/os-release | sha256sum)
[ "$(cat "$out/stamp" 2>/dev/null)" != "$stamp" ] || exit 0
rm -rf --one-file-system "$out"
mkdir -p "$out"/initramfs/{bin,dev,root,modules}
cd "$out"

apt-get indextargets --format 'deb $(REPO_URI) $(RELEASE) main' 'Created-By: Packages' 'Origin: Debian' 'Component: main' |
  sort -u >sources.list
apt-config dump | grep -i '^Acquire::\(https\?::\|Check-\)' >apt.conf || true
packages=busybox-static,corosync,corosync-qdevice,dbus,dlm-controld,gfs2-utils,lvm2-lockd,nftables,pacemaker,pacemaker-cli-utils
packages+=,sbd,systemd-sysv,tuned
# The kernel is only unpacked, because installing it builds an initramfs. Debian's smaller cloud kernel has no DLM.
download_kernel='export APT_CONFIG=$MMDEBSTRAP_APT_CONFIG
  apt-get download $(apt-cache depends linux-image-amd64 | sed -n "s/.*Depends: \(linux-image-\)/\1/p")'
mmdebstrap --variant=apt --dpkgopt=force-unsafe-io --aptopt="$PWD/apt.conf" --include=$packages \
  --extract-hook="$download_kernel" "$(. /etc/os-release && echo "$VERSION_CODENAME")" root sources.list
dpkg-deb -x linux-image-*.deb kernel
[ -e kernel/lib ] || ln -s usr/lib kernel/lib
version=$(ls kernel/lib/modules)
mv "kernel/boot/vmlinuz-$version" vmlinuz
depmod -b kernel "$version"

# Prints the files of the given modules and of their dependencies, in load order.
module_files() {
  modprobe -d "$PWD/kernel" -S "$version" -a --show-depends "$@" | awk '$1 == "insmod" && !seen[$2]++ { print $2 }'
}
number=100
for module in $(module_files virtio_pci virtio_blk virtio_net crc32c_generic ext4 softdog nft_reject_inet); do
  cp "$module" "initramfs/modules/$((number++))-${module##*/}"
done
cp root/bin/busybox initramfs/bin
mkdir -p "root/lib/modules/$version" root/opt/gatun
cp $(module_files gfs2 dm_mod) "kernel/lib/modules/$version"/modules.{order,builtin*} "root/lib/modules/$version"
depmod -b root "$version"

# No service starts unless a test asks for it.
rm -rf root/etc/systemd/system/*.{wants,requires} root/etc/hostname root/usr/share/{doc,locale,man}
mke2fs -q -t ext4 -d root root.img 2G
rm -rf --one-file-system root kernel linux-image-*.deb
echo "$stamp" >stamp
