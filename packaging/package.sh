#!/usr/bin/env bash
# Usage: package.sh IMAGE DIRECTORY [deb|rpm|tar|oci]…
# Builds packages from an image (tools/src/build/image.sh) in DIRECTORY and prints their paths. The default is deb rpm tar.
# Also writes the SBOM and SHA256SUMS. The image is never executed, so it can be for another architecture.
# The same image and tools give the same bytes. DEBFULLNAME and DEBEMAIL set the maintainer, and GATUN_URL the home page.
# GATUN_PACKAGE_COMPRESSION=none saves time in tests.
set -euo pipefail
umask 022
export LC_ALL=C.UTF-8 TZ=UTC
here=$(cd "$(dirname "${BASH_SOURCE[0]}")" && pwd -P)
image=$(realpath "$1") directory=$(realpath -m "$2")
shift 2
[ $# != 0 ] || set -- deb rpm tar

fail() { echo "package: $*" >&2; exit 2; }
need() { command -v "$1" >/dev/null || fail "$1 is not installed"; }
need asciidoctor
for format; do
  case $format in
    deb) need dpkg-deb ;;
    rpm) need rpmbuild ;;
    tar) ;;
    oci) need dpkg-query ;;
    *) fail "unknown format '$format': use deb, rpm, tar or oci" ;;
  esac
done
case ${GATUN_PACKAGE_COMPRESSION:-xz} in
  xz) deb_compression=xz rpm_compression=w6T0.xzdio tar_suffix=tar.xz ;;
  none) deb_compression=none rpm_compression=w0.gzdio tar_suffix=tar ;;
  *) fail "GATUN_PACKAGE_COMPRESSION must be xz or none" ;;
esac
# e_machine of the ELF header.
case $(od -An -tx1 -j18 -N2 "$image/lib/runtime/bin/java") in
  ' 3e 00') machine=x86_64 debian_architecture=amd64 ;;
  ' b7 00') machine=aarch64 debian_architecture=arm64 ;;
  *) fail "$image/lib/runtime/bin/java is neither for x86-64 nor for aarch64" ;;
esac

maintainer="${DEBFULLNAME:-The Gatun developers} <${DEBEMAIL:-developers@gatun.invalid}>"
# The version that the packages provide. PackageTest compares it with "gatund -v".
corosync=3.1.7
version=$(sed -n 's/^gatun-engine-\(.*\)\.jar$/\1/p' "$image/lib/classpath")
# For dpkg and rpm, 1.0.0~rc1 sorts before 1.0.0.
package_version=${version//-/\~}
# All files and dates get the modification time of the jars.
SOURCE_DATE_EPOCH=$(stat -c %Y "$image/lib/gatun-engine-$version.jar")
export SOURCE_DATE_EPOCH
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
tree=$work/tree

# Builds the files that all formats share. None of them has a path of corosync's packages.
build_tree() {
  local home=$tree/usr/lib/gatun share=$tree/usr/share command path
  local standalone=$home/standalone/usr
  cp -R "$here/root" "$tree"
  cp -dR --preserve=mode "$image/." "$home"
  rm -f "$home"/.{key,built} "$home/lib/runtime/.key"
  cp -dR "$home/share/." "$share"
  rm -r "$home/share"
  sed -i '1{/^#!/d}' "$share/bash-completion/completions/gatun"
  cp "$here/copyright" "$share/doc/gatun"
  "$here/sbom.sh" "$image" "$version" >"$share/doc/gatun/sbom.cdx.json"
  # TuneD has read its profiles from profiles/ only since 2.23.
  mkdir "$tree/usr/lib/tuned/gatun"
  ln -s ../profiles/gatun/tuned.conf "$tree/usr/lib/tuned/gatun"

  mkdir -p "$tree"/usr/{bin,sbin} "$standalone"/{bin,sbin,share/man/man{5,7,8}}
  ln -sr "$home/bin/gatun" "$tree/usr/bin"
  ln -sr "$home/sbin/gatund" "$tree/usr/sbin"
  ln -sr "$home/sbin/gatund" "$standalone/sbin/corosync"
  for command in "$home"/bin/corosync-*; do
    case $command in
      *-blackbox | *-xmlproc) ln -sr "$command" "$standalone/bin/${command##*/}" ;;
      *) ln -sr "$command" "$standalone/sbin/${command##*/}" ;;
    esac
  done
  # Beside corosync, these names belong to the C tools.
  mkdir -p "$standalone/share/bash-completion/completions"
  cp "$share/bash-completion/completions/gatun" "$home/lib/completion.bash"
  cat "$share/bash-completion/completions/gatund" >>"$home/lib/completion.bash"
  rm "$share"/bash-completion/completions/corosync-*
  for command in "$standalone"/*bin/*; do
    ln -sr "$home/lib/completion.bash" "$standalone/share/bash-completion/completions/${command##*/}"
  done

  # The image has the man pages of the commands as AsciiDoc.
  find "$share/man" -name '*.adoc' -print0 | xargs -0 asciidoctor --backend manpage --failure-level WARN
  find "$share/man" -name '*.adoc' -delete
  find "$share/man" -type f -print0 | xargs -0 gzip -9n
  for path in $(find "$share/man" -type f ! -name 'gatun*' -printf '%P\n'); do
    mv "$share/man/$path" "$standalone/share/man/$path"
  done
  # Gatun's own settings stay documented beside corosync's page.
  cp "$standalone/share/man/man5/corosync.conf.5.gz" "$share/man/man5/gatun-corosync.conf.5.gz"
  cp "$share/man/man8/gatund.8.gz" "$standalone/share/man/man8/corosync.8.gz"
  ln -s corosync.conf.5.gz "$standalone/share/man/man5/votequorum.5.gz"
  ln -s ../man8/corosync-xmlproc.8.gz "$standalone/share/man/man5/corosync.xml.5.gz"
  find "$share" -type d -empty -delete
}

# Sets the permissions and times of a tree. The image and the checkout may be readable only by their owner.
normalize() {
  chmod -R u+rwX,go+rX,go-w "$1"
  find "$1" -exec touch -h -d "@$SOURCE_DATE_EPOCH" {} +
}

archive() { tar --format=gnu --sort=name --owner=0 --group=0 --numeric-owner "$@"; }

# Prints the Debian packages that the Java runtime and RocksDB are linked against.
debian_dependencies() {
  local names
  names=$(find "$image"/lib/{runtime,native}/ \( -name '*.so' -o -name java \) -exec \
    env LC_ALL=C grep -ahoE 'GLIBC_2\.[0-9]+|libstdc\+\+\.so\.6|libz\.so\.1' {} +)
  printf 'libc6 (>= %s)' "$(printf '%s\n' GLIBC_2.28 "$names" | sed -n 's/^GLIBC_//p' | sort -V | tail -n 1)"
  [[ $names != *libstdc* ]] || printf ', libstdc++6'
  [[ $names != *libz* ]] || printf ', zlib1g'
}

build_deb() {
  local root=$work/deb file=$directory/gatun_${package_version}_$debian_architecture.deb
  cp -al "$tree" "$root"
  cp -R "$here/debian/root/." "$root"
  cp -R "$here/sysconfig" "$root/etc/default"
  cp -R "$here/debian/scripts" "$root/DEBIAN"
  sed -i -e "/inserts totem-setting.sh/ { r $root/usr/lib/gatun/lib/totem-setting.sh" -e "r $here/check-encryption.sh" -e 'd }' "$root/DEBIAN/preinst"
  printf 'gatun (%s) unstable; urgency=medium\n\n  * Built from source. See docs/CHANGELOG.md for changes.\n\n -- %s  %s\n' \
    "$package_version" "$maintainer" "$(date -R -d "@$SOURCE_DATE_EPOCH")" | gzip -9n >"$root/usr/share/doc/gatun/changelog.gz"
  sed -e "s/@VERSION@/$package_version/; s/@ARCHITECTURE@/$debian_architecture/; s/@COROSYNC@/$corosync/g" \
    -e "s/@SIZE@/$(find "$root" -type f -printf '%s\n' | awk '{ kib += int(($1 + 1023) / 1024) } END { print kib }')/; s/@DEPENDS@/$(debian_dependencies)/" \
    "$here/debian/control" >"$root/DEBIAN/control"
  printf '%s\n' "Maintainer: $maintainer" ${GATUN_URL:+"Homepage: $GATUN_URL"} >>"$root/DEBIAN/control"
  (
    cd "$root"
    find etc -type f -printf '/%p\n' | sort >DEBIAN/conffiles
    find usr -type f -print0 | sort -z | xargs -0 md5sum >DEBIAN/md5sums
  )
  normalize "$root"
  dpkg-deb --root-owner-group -Z$deb_compression --build "$root" "$file" >/dev/null
  echo "$file"
}

build_rpm() {
  local root=$work/rpm file=gatun-$package_version-1.$machine.rpm
  cp -al "$tree" "$root"
  mkdir -p "$root/etc" "$root/usr/share/selinux/packages"
  cp -R "$here/sysconfig" "$root/etc"
  cp "$here/rpm/gatun.cil" "$root/usr/share/selinux/packages"
  cp -R "$here/licenses" "$root/usr/share/doc/gatun"
  normalize "$root"
  rpmbuild -bb --target "$machine-linux" -D "_topdir $work/rpmbuild" -D "_rpmdir $work" -D "_build_name_fmt $file" \
    -D "_binary_payload $rpm_compression" -D "gatun_sources $here" -D "gatun_root $root" -D "gatun_version $package_version" -D "corosync_version $corosync" \
    -D "packager $maintainer" -D "gatun_date $(date -d "@$SOURCE_DATE_EPOCH" '+%a %b %d %Y')" \
    ${GATUN_URL:+-D "gatun_url $GATUN_URL"} "$here/rpm/gatun.spec" >"$work/log" 2>&1 ||
    fail "rpmbuild failed: $(cat "$work/log")"
  mv "$work/$file" "$directory"
  echo "$directory/$file"
}

build_tar() {
  local name=gatun-$version file=$directory/gatun-$version-linux-$machine.$tar_suffix
  cp -al "$tree/usr/lib/gatun" "$work/$name"
  cp -al "$tree/usr/share" "$work/$name"
  cp -al "$tree/usr/lib/tuned/profiles" "$work/$name/share/tuned"
  rm "$work/$name/lib/package-hook"
  install -D -m 644 -t "$work/$name/share/selinux" "$here/rpm/gatun.cil"
  cp -R "$here/licenses" "$work/$name/share/doc/gatun"
  normalize "$work/$name"
  XZ_OPT=-T0 archive -C "$work" -caf "$file" "$name"
  echo "$file"
}

# copy_system_files ROOT FILE…: copies files of this host, with the licences and dpkg records of their packages.
copy_system_files() {
  local root=$1 file path package
  shift
  for file; do
    path=$(realpath "$file")
    # dpkg may know a file by its path from before the merge of /usr.
    package=$({ dpkg-query -S "$path" || dpkg-query -S "${path#/usr}"; } 2>/dev/null | sed -n '/^diversion /!s/: .*//p') ||
      fail "$file is not from a Debian package"
    mkdir -p "$root${file%/*}" "$root/usr/share/doc/${package%:*}"
    cp -L "$file" "$root$file"
    cp -L "/usr/share/doc/${package%:*}/copyright" "$root/usr/share/doc/${package%:*}"
    # Vulnerability scanners read this directory.
    dpkg-query -s "$package" >"$root/var/lib/dpkg/status.d/${package%:*}"
  done
}

# add_blob LAYOUT TYPE: stores standard input in an OCI image layout, and prints the members of its descriptor.
add_blob() {
  local blob digest
  blob=$(mktemp -p "$work")
  cat >"$blob"
  digest=$(sha256sum <"$blob" | cut -d' ' -f1)
  printf '"mediaType":"application/vnd.oci.image.%s","digest":"sha256:%s","size":%d' "$2" "$digest" "$(stat -c %s "$blob")"
  mv "$blob" "$1/blobs/sha256/$digest"
}

# The image has no base image. It takes the programs that Gatun runs, OpenSSL and their libraries from this host.
build_oci() {
  local root=$work/oci layout=$work/layout file=$directory/gatun-$version-oci-$machine.tar user=10001
  local programs=(/bin/{sh,bash,cat,readlink,sleep,stty,uname} /usr/bin/{cksum,dirname,nproc,stat,tail} "/usr/lib/$machine-linux-gnu/libcrypto.so.3")
  local source=${GATUN_URL:+", \"org.opencontainers.image.source\": \"$GATUN_URL\""} libraries layer config manifest
  [ "$machine" = "$(uname -m)" ] || fail "the OCI image for $machine must be built on $machine"
  mkdir -p "$root"/{usr/{bin,sbin,lib,lib64,share/doc},etc/corosync,var/lib/dpkg/status.d,tmp} "$layout/blobs/sha256"
  ln -s usr/{bin,sbin,lib,lib64} "$root"
  cp -al "$tree/usr/lib/gatun" "$root/usr/lib"
  rm -r "$root"/usr/lib/gatun/{standalone,lib/package-hook}
  cp -al "$tree/usr/share/doc/gatun" "$root/usr/share/doc"
  ln -s ../lib/gatun/sbin/gatund "$root/usr/sbin"
  ln -sr "$root"/usr/lib/gatun/bin/* "$root/usr/bin"
  libraries=$(ldd "${programs[@]}" "$image"/lib/runtime/lib/{,server/}*.so "$image"/lib/native/*.so | grep -oE '\s(/usr)?/lib[^ ]*' | grep -vF "$image" | sort -u)
  copy_system_files "$root" "${programs[@]}" $libraries $(find /usr/lib/locale/C.utf8 -type f) /usr/lib/os-release /usr/share/common-licenses/*
  printf '%s\n' root:x:0:0::/:/bin/sh "gatun:x:$user:$user::/var/lib/corosync:/bin/sh" >"$root/etc/passwd"
  printf '%s\n' root:x:0: "gatun:x:$user:" >"$root/etc/group"
  mkdir -p "$work/state/var/lib/corosync"
  normalize "$root"
  normalize "$work/state"
  chmod 1777 "$root/tmp"
  archive -C "$root" -cf "$work/layer" .
  archive -C "$work/state" --owner=$user --group=$user -rf "$work/layer" ./var/lib/corosync

  layer=$(gzip -n <"$work/layer" | add_blob "$layout" layer.v1.tar+gzip)
  config=$(add_blob "$layout" config.v1+json <<END
{
  "created": "$(date -d "@$SOURCE_DATE_EPOCH" +%FT%TZ)", "architecture": "$debian_architecture", "os": "linux",
  "config": {
    "User": "$user:$user", "Env": ["PATH=/usr/sbin:/usr/bin"], "Cmd": ["gatund", "-f", "-l", "/var/lib/corosync/corosync.pid"],
    "ExposedPorts": {"5405/udp": {}}, "Volumes": {"/var/lib/corosync": {}},
    "Labels": {"org.opencontainers.image.version": "$version"$source}
  },
  "rootfs": {"type": "layers", "diff_ids": ["sha256:$(sha256sum <"$work/layer" | cut -d' ' -f1)"]}
}
END
  )
  manifest=$(printf '{"schemaVersion":2,"mediaType":"application/vnd.oci.image.manifest.v1+json","config":{%s},"layers":[{%s}]}' \
    "$config" "$layer" | add_blob "$layout" manifest.v1+json)
  printf '{"schemaVersion":2,"manifests":[{%s,"annotations":{"org.opencontainers.image.ref.name":"gatun:%s"}}]}' \
    "$manifest" "$version" >"$layout/index.json"
  echo '{"imageLayoutVersion":"1.0.0"}' >"$layout/oci-layout"
  normalize "$layout"
  archive -C "$layout" -cf "$file" blobs index.json oci-layout
  echo "$file"
}

mkdir -p "$directory"
build_tree
for format; do "build_$format"; done
cd "$directory"
cp "$tree/usr/share/doc/gatun/sbom.cdx.json" "gatun-$version-linux-$machine.cdx.json"
find . -maxdepth 1 -type f -name "gatun[-_]${version//-/[-~]}[-_]*" -printf '%P\0' | sort -z | xargs -0 sha256sum >SHA256SUMS
