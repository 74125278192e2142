#!/usr/bin/env bash
# Usage: package.sh IMAGE DIRECTORY
# Builds the Debian package gatun from an image (tools/src/build/image.sh) in DIRECTORY and prints its path.
# Also builds empty packages named corosync and corosync-notifyd. Requires dpkg-deb and asciidoctor.
# DEBFULLNAME and DEBEMAIL set the maintainer. GATUN_PACKAGE_COMPRESSION overrides dpkg-deb's compression options.
set -euo pipefail
here=$(cd "$(dirname "${BASH_SOURCE[0]}")" && pwd -P)
image=$1 directory=$2
command -v dpkg-deb >/dev/null || { echo "package: dpkg-deb not found: install the Debian package dpkg" >&2; exit 2; }
command -v asciidoctor >/dev/null || { echo "package: asciidoctor not found: install the Debian package asciidoctor" >&2; exit 2; }

architecture=$(dpkg --print-architecture)
maintainer="${DEBFULLNAME:-The Gatun developers} <${DEBEMAIL:-developers@gatun.invalid}>"
versions=$("$image/sbin/gatund" -v | sed -n "s/.*version '\(.*\)' (Gatun '\(.*\)')/\2 \1/p")
corosync=${versions#* }
# Snapshot versions sort by commit time, and all of them before the release.
commit=$(TZ=UTC git -C "$here" log -1 --date=format-local:%Y%m%d%H%M%S --format='%cd.%h' 2>/dev/null || date -u +%Y%m%d%H%M%S)
version=$(echo "${versions% *}" | sed "s/-SNAPSHOT$/~$commit/")

work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
chmod 755 "$work"
root=$work/root
umask 022
cp -R "$here/root" "$root"
mkdir -p "$root"/{DEBIAN,etc/{corosync/uidgid.d,default,logrotate.d},usr/bin,usr/sbin,usr/lib,usr/share/doc/gatun,var/lib/corosync,var/log/corosync}

# Preserve modification times regardless of SOURCE_DATE_EPOCH: the AOT caches validate the jars by them.
unset SOURCE_DATE_EPOCH
cp -dR --preserve=mode,timestamps "$image" "$root/usr/lib/gatun"
rm -f "$root"/usr/lib/gatun/.{key,built} "$root/usr/lib/gatun/lib/runtime/.key"
cp -dR "$root/usr/lib/gatun/share/." "$root/usr/share"
rm -r "$root/usr/lib/gatun/share"
sed -i '1{/^#!/d}' "$root/usr/share/bash-completion/completions/gatun"
ln -s gatund "$root/usr/share/bash-completion/completions/corosync"
# Install the commands at the same paths as the corosync package.
ln -s ../lib/gatun/sbin/gatund "$root/usr/sbin/gatund"
ln -s ../lib/gatun/sbin/gatund "$root/usr/sbin/corosync"
for command in "$root"/usr/lib/gatun/bin/*; do
  name=${command##*/}
  case $name in
    gatun | corosync-blackbox | corosync-xmlproc) ln -s "../lib/gatun/bin/$name" "$root/usr/bin/$name" ;;
    *) ln -s "../lib/gatun/bin/$name" "$root/usr/sbin/$name" ;;
  esac
done

# The image has the man pages of the commands as AsciiDoc.
find "$root/usr/share/man" -name '*.adoc' -print0 | xargs -0 asciidoctor --backend manpage --failure-level WARN
find "$root/usr/share/man" -name '*.adoc' -delete
find "$root/usr/share/man" -type f -print0 | xargs -0 gzip -9n
# Aliases for corosync's man page names.
ln -s gatund.8.gz "$root/usr/share/man/man8/corosync.8.gz"
ln -s corosync.conf.5.gz "$root/usr/share/man/man5/votequorum.5.gz"
ln -s ../man8/corosync-xmlproc.8.gz "$root/usr/share/man/man5/corosync.xml.5.gz"

cp "$here/copyright" "$root/usr/share/doc/gatun"
printf 'gatun (%s) unstable; urgency=medium\n\n  * Built from source. See the Git history for changes.\n\n -- %s  %s\n' \
  "$version" "$maintainer" "$(date -R)" | gzip -9n >"$root/usr/share/doc/gatun/changelog.gz"

sed -e "s/@VERSION@/$version/; s/@ARCHITECTURE@/$architecture/; s/@MAINTAINER@/$maintainer/; s/@COROSYNC@/$corosync/g" \
  -e "s/@SIZE@/$(du -sk --apparent-size "$root" | cut -f1)/" "$here/control" >"$root/DEBIAN/control"
for script in postinst prerm postrm; do
  cat "$here"/scripts/{common,$script} >"$root/DEBIAN/$script"
  chmod 755 "$root/DEBIAN/$script"
done
cp "$here/scripts/triggers" "$root/DEBIAN"
(
  cd "$root"
  find usr lib -type f -print0 | sort -z | xargs -0 md5sum >DEBIAN/md5sums
)
# The image and the checkout may be readable only by their owner.
chmod -R u+rwX,go+rX,go-w "$root"

mkdir -p "$directory"
for name in corosync corosync-notifyd; do
  mkdir -p "$work/$name"/{DEBIAN,usr/share/doc/"$name"}
  cp "$root/usr/share/doc/gatun/copyright" "$work/$name/usr/share/doc/$name"
  sed "s/@NAME@/$name/g; s/@COROSYNC@/$corosync/; s/@MAINTAINER@/$maintainer/" "$here/control.present" >"$work/$name/DEBIAN/control"
  dpkg-deb --root-owner-group --build "$work/$name" "$directory/${name}_$corosync+gatun_all.deb" >/dev/null
done
file=$directory/gatun_${version}_$architecture.deb
dpkg-deb --root-owner-group ${GATUN_PACKAGE_COMPRESSION:--Zxz} --build "$root" "$file" >/dev/null
echo "$file"
