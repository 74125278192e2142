# Packages the tree that package.sh has built. The AOT caches are valid only for unmodified files and modification times.
%global __os_install_post %{nil}
%global debug_package %{nil}
%global _build_id_links none
%global source_date_epoch_from_changelog 0
%global clamp_mtime_to_source_date_epoch 1
%global use_source_date_epoch_as_buildtime 1
%global _buildhost reproducible
# The Java runtime is private.
%global __provides_exclude_from ^/usr/lib/gatun/
%global __requires_exclude ^lib(java|jli|jvm|net|nio)\\.so
%global hook /usr/lib/gatun/lib/package-hook

Name: gatun
Version: %{gatun_version}
Release: 1
Summary: Java implementation of the Corosync Cluster Engine
Group: System Environment/Daemons
License: BSD-3-Clause AND GPL-2.0-only WITH Classpath-exception-2.0 AND Apache-2.0 AND MIT AND BSD-2-Clause AND LGPL-2.1-only AND 0BSD AND Zlib AND bzip2-1.0.6
%{?gatun_url:URL: %{gatun_url}}
Provides: corosync = %{corosync_version}
Requires: bash, coreutils, findutils, gawk, grep, sed, util-linux
Recommends: logrotate
Suggests: tuned

%description
Gatun is a drop-in replacement for corosync. It runs in mixed clusters with
corosync, reads the same configuration, and serves the same clients.

The package installs beside corosync. "gatun switch" makes the service run
Gatun, and "gatun switch --back" reverts that. On a host without corosync, the
package also provides its commands and services.

%install
cp -al %{gatun_root}/. %{buildroot}

%pre
%include %{gatun_root}/usr/lib/gatun/lib/totem-setting.sh
%include %{gatun_sources}/check-encryption.sh
[ "$1" = 1 ] || %{hook} before-upgrade

%post
if [ -e /etc/selinux/config ] && command -v semodule >/dev/null; then
  semodule -X 200 -i /usr/share/selinux/packages/gatun.cil && restorecon -R /usr/lib/gatun
fi
# Decide after the transaction whether the host has corosync.
[ "$1" != 1 ] || touch /var/lib/gatun-installing

%posttrans
if [ -e /var/lib/gatun-installing ]; then
  %{hook} installed && unlink /var/lib/gatun-installing
else
  %{hook} upgraded
fi

%preun
[ "$1" != 0 ] || %{hook} before-removal

%postun
if [ "$1" = 0 ]; then
  semodule -X 200 -r gatun 2>/dev/null || :
  [ ! -d /run/systemd/system ] || systemctl daemon-reload || :
fi

%triggerin -- corosync
[ -e /var/lib/gatun-installing ] || %{hook} corosync-changed

%triggerpostun -- corosync
[ ! -x %{hook} ] || %{hook} corosync-changed

%files
%config(noreplace) /etc/sysconfig/gatun
%config(noreplace) /etc/sysconfig/gatun-metrics
/usr/bin/gatun
/usr/sbin/gatund
/usr/lib/gatun
/usr/lib/systemd/system/gatun-metrics.service
/usr/lib/systemd/system/gatun-store@.service
/usr/lib/sysusers.d/gatun.conf
/usr/lib/tuned
/usr/share/bash-completion/completions/*
%dir /usr/share/doc/gatun
%license /usr/share/doc/gatun/copyright
%license /usr/share/doc/gatun/licenses
/usr/share/doc/gatun/examples
/usr/share/doc/gatun/sbom.cdx.json
/usr/share/grafana/*
/usr/share/man/man*/*
/usr/share/prometheus/*
/usr/share/selinux/packages/gatun.cil

%changelog
* %{gatun_date} %{packager} - %{gatun_version}-1
- Built from source. See docs/CHANGELOG.md for changes.
