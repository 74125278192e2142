#!/usr/bin/env bash
# Usage: build-debian13.sh DIRECTORY
# Bootstraps Debian 13 with its cluster stack in DIRECTORY/root, from this machine's Debian mirror. Does nothing if this
# version of the script has already built it. Requires root.
set -euo pipefail
out=$1
stamp=$(sha256sum <"$0")
[ "$(cat "$out/stamp" 2>/dev/null)" != "$stamp" ] || exit 0
mkdir -p "$out"
cd "$out"
rm -rf --one-file-system root stamp

apt-get indextargets --format 'deb $(REPO_URI) trixie main' 'Created-By: Packages' 'Label: Debian' 'Component: main' |
  sort -u >sources.list
apt-config dump | grep -i '^Acquire::\(https\?::\|Check-\)' >apt.conf || true
packages=corosync,corosync-notifyd,corosync-qdevice,crmsh,dbus,fence-agents-dummy,iproute2,openssl,openssl-provider-fips,pacemaker,pacemaker-cli-utils,pcs,procps,systemd-sysv
mmdebstrap --variant=apt --dpkgopt=force-unsafe-io --aptopt="$PWD/apt.conf" --include=$packages trixie root sources.list
echo "$stamp" >stamp
