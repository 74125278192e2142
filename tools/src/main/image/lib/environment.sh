# Checks the environment of corosync.service. Sourced by gatund, which defines "engine". The checks print what they
# find, and fail with the status of a configuration error if the JVM would not start.
environment_files='/etc/default/gatun /etc/sysconfig/gatun'
carriage_return=$(printf '\r')

# try_java_options OPTIONS PLACE
try_java_options() {
  said=$(GATUN_JAVA_OPTIONS="--dry-run $1" compile=-XX:TieredStopAtLevel=1 engine </dev/null 2>&1) && return
  case $1 in *\#*) said='a comment must stand on a line of its own' ;; esac
  (set -f; echo "$2: the JVM does not start with these GATUN_JAVA_OPTIONS:" $said)
  return 8
}

# each_setting COMMAND: calls it with each line that is no comment, without quotes, and with the file and line number.
each_setting() {
  for file in $environment_files; do
    number=0 setting=
    [ ! -r "$file" ] || while read -r line || [ -n "$line" ]; do
      number=$((number + 1)) line=${line%"$carriage_return"}
      [ -n "$setting" ] || case $line in '' | [\#\;]*) continue ;; *) place=$file:$number ;; esac
      setting=$setting$line
      # A backslash or an open quote continues a line.
      case $setting in
        *\\) setting=${setting%?}; continue ;;
        *=\"*\"* | *=\'*\'*) ;;
        *=\"* | *=\'*) setting="$setting "; continue ;;
      esac
      "$1" "$(IFS=\"\'; set -f; printf %s $setting)" "$place" || return
      setting=
    done <"$file" || return
    [ -z "$setting" ] || "$1" "$(IFS=\"\'; set -f; printf %s $setting)" "$place" || return
  done
}

check_setting() {
  name=${1%%=*}
  name=${name%"${name##*[! ]}"}
  case $name in
    GATUN_JAVA_OPTIONS) last_options=${1#*=} last_place=$2 ;;
    "$1" | *[!A-Za-z0-9_]*) echo "$2: the line has no effect: systemd reads only NAME=VALUE, without export or a byte order mark" ;;
    GATUN_* | JAVA_* | JDK_*) echo "$2: $name has no effect: the engine reads GATUN_JAVA_OPTIONS" ;;
  esac
}

# Only the last assignment applies.
check_environment_files() {
  last_place=
  each_setting check_setting
  [ -z "$last_place" ] || try_java_options "$last_options" "$last_place"
}

note_origin() { case $1 in GATUN_JAVA_OPTIONS*) origin=$2 ;; esac; }

# check_java_options OPTIONS: tries the options of this process if they may be from a file, or have a comment. Others may be for
# one run, such as those that record something.
check_java_options() {
  [ -n "$1" ] || return 0
  origin=
  each_setting note_origin
  case $origin$1 in /* | *' #'*) try_java_options "$1" "${origin:-the environment}" ;; esac
}
