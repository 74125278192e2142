#!/usr/bin/env bash
# Usage: rocksdb.sh LIBRARIES IMAGE
# Installs RocksDB's native library for the architecture of the image's runtime, so that a server need not unpack it.
# LIBRARIES is the directory into which Maven has unpacked them.
set -euo pipefail
architecture=$(cat "$2/lib/runtime/architecture")
case $architecture in
  x86_64) platform=linux64 ;;
  *) platform=linux-$architecture ;;
esac
install -D -m 644 "$1/librocksdbjni-$platform.so" "$2/lib/native/librocksdbjni.so"
