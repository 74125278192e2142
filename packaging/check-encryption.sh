# Cancels an upgrade, before any file changes, if the new version would not run with the file of a running engine that does not
# encrypt. Part of the new package's first script, after totem-setting.sh. It can call only the functions of the installed version.
installed() { home=/usr/lib/gatun bash -c ". \$home/lib/service.sh; $1"; }
if [ -e /usr/lib/gatun/lib/service.sh ] && installed '[ "$(selected_engine)" = $home ] && is_running $unit'; then
  file=$(installed configuration_file) problem=
  case $(totem_setting "$file" secauth) in
    on | off) ;;
    '')
      case $(totem_setting "$file" crypto_cipher)$(totem_setting "$file" crypto_hash):$(totem_setting "$file" transport) in
        : | :knet)
          ! installed 'query $home/bin/corosync-cmapctl -m stats -g stats.engine.key_fingerprint' | grep -q '= $' ||
            problem='the running engine does not encrypt, but the new version would'
          ;;
      esac
      ;;
    *) problem='the new version refuses the value of secauth, which counts as off' ;;
  esac
  if [ -n "$problem" ]; then
    echo "gatun: $problem: put \"secauth: off\" in the totem section of $file on all nodes, and upgrade again" >&2
    exit 1
  fi
fi
