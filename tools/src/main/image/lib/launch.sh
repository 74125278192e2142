# Sourced by the commands of the image, which set $home: run_java CACHE 'OPTION…' CLASS ARGUMENT… becomes the Java VM.
# GATUN_JAVA_OPTIONS adds options of the VM. $program is another name of it, for the process to have.
program=java

# What the host sets for all Java programs is not for this one, which reads UTF-8 in every locale. A program that it starts for
# somebody gets these variables back (SamChild).
for name in JAVA_TOOL_OPTIONS _JAVA_OPTIONS JDK_JAVA_OPTIONS LC_ALL MALLOC_ARENA_MAX; do
  eval "export GATUN_HOST_$name=\"\${$name-}\""
  unset $name
done
export LC_ALL=C.UTF-8
# A closed descriptor would be that of the next file or socket, and what is printed would go there.
true 2>/dev/null 3<&0 || exec </dev/null
true 2>/dev/null 3>&1 || exec >/dev/null
true 3>&2 || exec 2>/dev/null
# The VM does not start in a directory that is gone.
[ "$PWD" -ef . ] || cd /

run_java() {
  cache=$home/lib/$1
  options=$2
  shift 2
  [ -e "$cache" ] || cache=
  # In the order in which they were when the cache was made: with another one the VM would leave it unused.
  classpath=
  while read -r jar; do
    classpath=$classpath${classpath:+:}$home/lib/$jar
  done <"$home/lib/classpath"
  # A cache that does not fit, as the jars have other times than when it was made, costs time and is no error.
  # Cached adapters are machine code for the build host's CPU, and the JVM does not check that: an older CPU gets SIGILL.
  exec "$home/lib/runtime/bin/$program" ${cache:+"-XX:AOTCache=$cache"} -Xlog:disable '-Xlog:all=error,aot*=off:stderr' \
    -XX:+UnlockDiagnosticVMOptions -XX:-AOTAdapterCaching \
    -XX:+UseSerialGC -XX:+UseCompactObjectHeaders -XX:-UsePerfData --enable-native-access=ALL-UNNAMED \
    $options ${GATUN_JAVA_OPTIONS:-} -cp "$classpath" "$@"
}
