# Sourced by the commands of the image, which set $home and then call find_cache and run_java.
# GATUN_JAVA_OPTIONS adds JVM options. $program is an alternative name for the JVM executable, used as the process name.
program=java

# Ignore host-wide Java options, and use UTF-8 in every locale. Supervised child processes get the original variables
# back (SamChild).
for name in JAVA_TOOL_OPTIONS _JAVA_OPTIONS JDK_JAVA_OPTIONS LC_ALL MALLOC_ARENA_MAX MALLOC_MMAP_THRESHOLD_; do
  eval "export GATUN_HOST_$name=\"\${$name-}\""
  unset $name
done
export LC_ALL=C.UTF-8
# A closed standard descriptor would be reused by the next file or socket, which would then receive the output.
true 2>/dev/null 3<&0 || exec </dev/null
true 2>/dev/null 3>&1 || exec >/dev/null
true 3>&2 || exec 2>/dev/null
# The JVM fails to start if the working directory has been deleted.
[ "$PWD" -ef . ] || cd /

# On another architecture the shell would try to run the JVM as a script. The kernel names its own since Linux 6.1.
read -r architecture <"$home/lib/runtime/architecture"
read -r machine 2>/dev/null </proc/sys/kernel/arch || machine=$(command -p uname -m)
# An emulator may be able to run the JVM nevertheless.
if [ "$machine" != "$architecture" ] && ! "$home/lib/runtime/bin/java" -fullversion >/dev/null 2>&1; then
  echo "${0##*/}: this build of Gatun is for $architecture, but this machine is $machine" >&2
  exit 1
fi

# find_cache CACHE: sets $classpath, and $cache to the path of that AOT cache if it exists and is valid for those jars.
find_cache() {
  cache=$home/lib/$1
  lists=classpath
  [ "$1" != gatun.aot ] || lists='classpath classpath-tools'
  # Keep the class path order used to create the AOT cache. Otherwise the JVM ignores the cache.
  classpath= gatun_jars=
  for list in $lists; do
    while read -r jar; do
      classpath=$classpath${classpath:+:}$home/lib/$jar gatun_jars="$gatun_jars $jar"
    done <"$home/lib/$list"
  done
  # The JVM would run the old classes of a jar that has been replaced. Further jars may follow those of the cache.
  # From 25.0.4 on, it silently ignores the cache if a jar has another time. Only then does the second line have the times.
  [ -e "$cache" ] && { read -r gatun_checksums && read -r gatun_times; } 2>/dev/null <"${cache%.aot}.cksum" &&
    case $(of_jars cksum)/${gatun_times:+$(of_jars stat -Lc %Y)} in
      "$gatun_checksums"*/"$gatun_times"*) return ;;
    esac
  cache=
}

# of_jars COMMAND…: prints its output for $gatun_jars on one line.
of_jars() {
  echo $(cd "$home/lib" && command -p "$@" $gatun_jars 2>/dev/null)
}

# run_java 'OPTION…' CLASS ARGUMENT…: execs the JVM. Call find_cache first.
run_java() {
  options=$1
  shift
  # Options may contain patterns, which are not file names.
  set -f
  # Cached adapters are machine code for the build host's CPU, and the JVM does not check that: an older CPU gets SIGILL.
  exec "$home/lib/runtime/bin/$program" ${cache:+"-XX:AOTCache=$cache"} -Xlog:disable '-Xlog:all=error,aot*=off:stderr' \
    -XX:+UnlockDiagnosticVMOptions -XX:-AOTAdapterCaching \
    -XX:+UseSerialGC -XX:+UseCompactObjectHeaders -XX:-UsePerfData --enable-native-access=ALL-UNNAMED \
    $options ${GATUN_JAVA_OPTIONS:-} -cp "$classpath" "$@"
}
