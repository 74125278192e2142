# Sourced by the other scripts in bin/, which set $root. The build_ functions rebuild their target if it is
# out of date. run_test_class runs a main class of the system tests.
. "$root/bin/jdk.sh"
# Suppress JVM warnings about Maven's own libraries, and the ANSI colour codes that one of them always appends.
export MAVEN_OPTS="${MAVEN_OPTS:-} --sun-misc-unsafe-memory-access=allow --enable-native-access=ALL-UNNAMED -Djansi.noreset=true"
# Sets $maven to the installed Maven if that is 3.8 or later, and otherwise to the wrapper, which downloads one.
find_maven() {
  local version
  version=$(mvn -B --version 2>/dev/null | sed -n 's/.*Apache Maven \([0-9.]*\).*/\1/p') || true
  if printf '%s\n' 3.8 "$version" | sort -CV; then maven=mvn; else maven=$root/mvnw; fi
}
# is_stale STAMP PATH…: succeeds if a source, build file or directory is newer than STAMP. Directories reveal deleted files.
is_stale() {
  local stamp=$1
  shift
  [ ! -e "$stamp" ] || [ -n "$(find "$root/pom.xml" "$@" -path '*/target' -prune -o -newer "$stamp" -print -quit 2>/dev/null)" ]
}
# Prints the module that Maven is building, and writes Maven's full output to the given file.
report_progress() {
  local line module='^\[INFO\] Building (gatun-)?([^ ]+) .*\[([0-9]+)/([0-9]+)\]$'
  while IFS= read -r line; do
    printf '%s\n' "$line" >&3
    if [[ $line =~ $module && ${BASH_REMATCH[2]} != Gatun ]]; then
      echo "gatun: $((BASH_REMATCH[3] - 1)) of $((BASH_REMATCH[4] - 1)): ${BASH_REMATCH[2]}"
    elif [[ $line == *exec-maven-plugin*'(image)'* ]]; then
      echo "gatun: creating the Java runtime and the AOT caches for fast startup"
    fi
  done 3>"$1" >&2
}
# build_if_stale STAMP MODULE MAVEN-ARGUMENTS PATH…: builds the module and its dependencies if STAMP is stale.
build_if_stale() {
  local stamp=$1 module=$2 arguments=$3
  shift 3
  is_stale "$stamp" "$@" || return 0
  find_maven
  (
    # Lock, so that concurrent commands build only once.
    mkdir -p "$root/target"
    exec 9>"$root/target/.lock"
    flock -n 9 || { echo "gatun: waiting for another build" >&2; flock 9; }
    is_stale "$stamp" "$@" || exit 0
    echo "gatun: building $module and its dependencies; the first build takes a few minutes while Maven downloads its plugins" >&2
    started=$(date +%s.%N)
    cd "$root"
    set -o pipefail
    if ! "$maven" -B -ntp -Dstyle.color=never -pl "$module" -am $arguments 2>&1 9>&- | report_progress target/build.log; then
      grep -v '^\[INFO\]' target/build.log >&2
      echo "gatun: the build failed; see target/build.log for Maven's output" >&2
      exit 1
    fi
    echo "gatun: built in $SECONDS s" >&2
    touch -d "@$started" "$stamp"
  )
}
build_image() {
  build_if_stale "$root/target/image/.built" tools '-Dmaven.test.skip=true package' \
    "$root"/{native-bindings,ipc-shm,engine,client,replica,embedded,coordination,tools}/{pom.xml,src/main} "$root/tools/src/build"
}
build_sim() {
  build_if_stale "$root/sim/target/.built" sim '-Dmaven.test.skip=true compile' \
    "$root"/{native-bindings,ipc-shm,engine,sim}/{pom.xml,src/main}
}
# The benchmarks use the system test kit, so test classes are compiled but not run.
build_bench() {
  build_if_stale "$root/bench/target/.built" bench '-DskipTests package' \
    "$root"/{native-bindings,ipc-shm,sim,engine,client,replica,embedded,testkit,coordination,examples,tools,bench}/{pom.xml,src} "$root/src/test"
}
# Builds the system test classes and their class path.
build_tests() {
  build_if_stale "$root/src/test/target/.built" src/test test-compile \
    "$root"/{native-bindings,ipc-shm,sim,engine,client,replica,embedded,testkit,coordination,examples,tools}/{pom.xml,src/main} "$root/src/test"
}
# run_test_class CLASS ARGUMENT…: execs the class. Call build_tests first. Honours JVM_OPTIONS.
run_test_class() {
  exec "$JAVA_HOME/bin/java" -ea --enable-native-access=ALL-UNNAMED --sun-misc-unsafe-memory-access=allow -Dgatun.root="$root" ${JVM_OPTIONS:-} \
    -cp "$root/src/test/target/test-classes:$(cat "$root/src/test/target/test.classpath")" "$@"
}
