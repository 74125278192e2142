#!/usr/bin/env bash
# Usage: build-root.sh DIRECTORY
# Builds the guests' kernel (vmlinuz), root file system (root.img) and initramfs tree (initramfs/) from this machine's
# Debian release and mirrors. Does nothing if this version of the script has already built them. Requires root.
set -euo pipefail
out=$1
stamp=$(cat "$0" /etc/os-release | sha256sum)
[ "$(cat "$out/stamp" 2>/dev/null)" != "$stamp" ] || exit 0
rm -rf "$out"
mkdir -p "$out"/initramfs/{bin,dev,root,modules}
cd "$out"

# The packages are only unpacked: their maintainer scripts take a minute and set up nothing that the guests use.
apt-get indextargets --format 'deb $(REPO_URI) $(RELEASE) main' 'Created-By: Packages' 'Origin: Debian' 'Component: main' |
  sort -u >sources.list
apt-config dump | grep -i '^Acquire::\(https\?::\|Check-\)' >apt.conf || true
packages=bash,busybox-static,coreutils,corosync,dash,grep,libc-bin,linux-image-cloud-amd64,nftables,pacemaker,sbd,sed,util-linux
mmdebstrap --variant=extract --aptopt="$PWD/apt.conf" --include=$packages '' root sources.list
ldconfig -r root
mkdir -p root/{dev,proc,sys,run,tmp,opt/gatun,usr/local/bin}

version=$(ls root/lib/modules)
mv "root/boot/vmlinuz-$version" vmlinuz
cp root/bin/busybox initramfs/bin
depmod -b root "$version"
# Numbered in dependency order.
modprobe -d root -S "$version" -a --show-depends virtio_pci virtio_blk virtio_net crc32c_generic ext4 softdog nft_reject_inet |
  sed -n 's/^insmod \(.*\.ko[.a-z]*\).*/\1/p' | awk '!seen[$0]++ { print 100 + n++, $0 }' |
  while read -r number module; do cp "$module" "initramfs/modules/$number-${module##*/}"; done

rm -rf root/{boot,lib/modules,usr/share/{doc,locale,man},var/cache/apt,var/lib/apt}
mke2fs -q -t ext4 -O ^has_journal -d root root.img 1G
rm -rf root
echo "$stamp" >stamp
