# Usage: bash switch.sh HOME OPTION…
# The "gatun switch" command. SwitchCommand has its help text.
set -u
home=$1
shift
. "$home/lib/service.sh"
action=switch_to_gatun
for option; do
  case $option in
    --back) action=switch_back ;;
    --force) force=yes ;;
    *) warn "unknown option '$option': see \"gatun switch --help\""; exit 2 ;;
  esac
done
[ $EUID = 0 ] || die "only root can switch the engine"
lock
$action
