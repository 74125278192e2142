#!/usr/bin/env bash
# Usage: cross-image.sh JDK IMAGE ARCHITECTURE TARGET-JDK OUTPUT
# Copies IMAGE (image.sh) to OUTPUT, with a Java runtime and RocksDB for another architecture. Executes nothing of TARGET-JDK.
# OUTPUT has no AOT caches, because only a JVM that runs on that architecture can create them.
set -euo pipefail
jdk=$1 image=$2 architecture=$3 target=$4 output=$5
fail() { echo "gatun: $*" >&2; exit 2; }
[[ $architecture =~ ^(x86_64|aarch64)$ ]] || fail "unsupported architecture '$architecture': use x86_64 or aarch64"
for line in 'JAVA_VERSION="25' 'OS_NAME="Linux"' "OS_ARCH=\"$architecture\""; do
  grep -qs "^$line" "$target/release" || fail "$target is not a JDK 25 for Linux on $architecture"
done
[ -e "$target/jmods/java.base.jmod" ] || fail "$target has no jmods, which a cross build needs"

rm -rf "$output"
mkdir -p "$output"
tar -C "$image" -c --exclude=./lib/runtime --exclude='*.aot' --exclude='*.cksum' --exclude='*.classes' --exclude=./.key --exclude=./.built . | tar -C "$output" -x
"$(dirname "$0")/runtime.sh" "$jdk" "$target" "$output/lib/runtime"
"$(dirname "$0")/rocksdb.sh" "$(dirname "$0")/../../target/dependency" "$output"
chmod -R u+rwX,go+rX,go-w "$output"
