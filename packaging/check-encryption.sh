# Cancels an upgrade, before any file changes, if the new version would not run with the file of a running engine that does not
# encrypt. Part of the new package's first script, so it can use only the functions of the installed version.
[ ! -e /usr/lib/gatun/lib/service.sh ] || home=/usr/lib/gatun bash -c '
  . $home/lib/service.sh
  file=$(configuration_file)
  has() { grep -qsE "^\s*($1)\s*$" "$file"; }
  [ "$(selected_engine)" = $home ] && is_running $unit || exit 0
  if has "secauth\s*:.*" && ! has "secauth\s*:\s*(on|off)"; then
    die "the new version refuses the value of secauth in $file, which counts as off: write \"secauth: off\" on all nodes, and upgrade again"
  elif ! has "(secauth|crypto_cipher|crypto_hash)\s*:.*|transport\s*:\s*udpu?" &&
    query $home/bin/corosync-cmapctl -m stats -g stats.engine.key_fingerprint | grep -q "= $"; then
    die "the running engine does not encrypt, but the new version would: put \"secauth: off\" in the totem section of $file on all nodes, and upgrade again"
  fi' || exit 1
