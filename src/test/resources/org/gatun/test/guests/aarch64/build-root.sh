#!/usr/bin/env bash
# Usage: build-root.sh DIRECTORY
# Unpacks arm64 packages of Debian 13 from this machine's mirror: a root file system with C corosync (root/), the kernel
# with 16 KiB pages (vmlinuz), and the JDK (jdk/). Does nothing if this version of the script has already done so.
# Executes no arm64 code.
set -euo pipefail
stamp=$(sha256sum <"$0")
[ "$(cat "$1/stamp" 2>/dev/null)" != "$stamp" ] || exit 0
rm -rf "$1"
mkdir -p "$1"/{apt/{lists,archives}/partial,root/{usr/{bin,sbin,lib},modules,var/lib/dpkg/info}}
cd "$1"
ln -s usr/{bin,sbin,lib} root

apt-get indextargets --format 'deb $(REPO_URI) trixie main' 'Created-By: Packages' 'Label: Debian' 'Component: main' |
  sort -u >apt/sources.list
: >apt/status
options=(-qq -o APT::Architecture=arm64 -o APT::Architectures=arm64 -o Acquire::Languages=none -o APT::Sandbox::User=root
  -o Dir::State::lists="$PWD/apt/lists" -o Dir::State::status="$PWD/apt/status" -o Dir::Cache="$PWD/apt"
  -o Dir::Cache::pkgcache=pkgcache.bin -o Dir::Etc::sourcelist="$PWD/apt/sources.list" -o Dir::Etc::sourceparts=/dev/null)
apt-get "${options[@]}" update
apt-get "${options[@]}" install --download-only --no-install-recommends \
  bash busybox-static coreutils corosync dash dpkg findutils grep libc-bin libstdc++6 sed zlib1g
for package in apt/archives/*.deb; do
  dpkg-deb --fsys-tarfile "$package" | tar -x --keep-directory-symlink -C root
  # Lets dpkg check the dependencies of Gatun's package.
  printf '%s\nStatus: install ok installed\n\n' "$(dpkg-deb --field "$package")" >>root/var/lib/dpkg/status
  name=${package##*/}
  : >"root/var/lib/dpkg/info/${name%%_*}.list"
done
rm -rf root/usr/share/{doc,info,locale,man}

kernel=$(apt-cache "${options[@]}" depends linux-image-arm64-16k | sed -n 's/^ *Depends: \(linux-image-\)/\1/p')
cd apt
apt-get "${options[@]}" download "$kernel" openjdk-25-jdk-headless openjdk-25-jre-headless
for package in *.deb; do dpkg-deb -x "$package" files; done
cd ..
mv apt/files/boot/vmlinuz-* vmlinuz
mv apt/files/usr/lib/jvm/java-25-openjdk-arm64 jdk
for module in virtio_mmio failover net_failover virtio_net; do
  xz -dc "$(find apt/files -name $module.ko.xz)" >root/modules/$module.ko
done
rm -rf apt
echo "$stamp" >stamp
