#!/usr/bin/env bash
# Usage: runtime.sh JDK TARGET-JDK DIRECTORY
# Links the image's minimal Java runtime from the modules of TARGET-JDK, which may be for another architecture than JDK.
set -euo pipefail
jdk=$1 target=$2 runtime=$3
# java.xml and java.naming: logback; jdk.httpserver: metrics; jdk.unsupported: compression; jdk.management and jdk.jfr: diagnostics of a running engine.
modules=java.base,java.management,java.naming,java.xml,jdk.httpserver,jdk.jfr,jdk.management,jdk.unsupported
engine_modules='/java.base/**,/java.logging/**,/java.management/**,/jdk.management/**,/jdk.unsupported/**'
module_path=()
[ "$target" = "$jdk" ] || module_path=(--module-path "$target/jmods")
# Debian's modules contain 600 MB of native debug symbols. The classes are compressed, because the engine locks them in memory.
"$jdk/bin/jlink" "${module_path[@]}" --add-modules $modules --strip-java-debug-attributes --exclude-files='**.debuginfo' \
  --compress zip-6 --order-resources="$engine_modules" --no-header-files --no-man-pages --output "$runtime"
# The engine locks only the start of the module image: its index, and the modules that the ring thread can use.
index=$("$jdk/bin/jimage" info "$runtime/lib/modules" | awk '/Index Size/ { print $3 }')
"$jdk/bin/jimage" list --verbose "$runtime/lib/modules" | awk -v index_size="$index" -v locked="$engine_modules" '
  /^Module:/ { is_locked = index(locked, "/" $2 "/") }
  is_locked && $1 ~ /^[0-9]+$/ && $1 + $2 > end { end = $1 + $2 }
  END { print index_size + end }' >"$runtime/locked-bytes"
# The process name comes from the name of the executable.
for name in corosync corosync-notifyd; do ln "$runtime/bin/java" "$runtime/bin/$name"; done
# For launch.sh.
sed -n 's/^OS_ARCH="\(.*\)"/\1/p' "$target/release" >"$runtime/architecture"
