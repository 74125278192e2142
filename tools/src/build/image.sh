#!/usr/bin/env bash
# Called by the build: image.sh JDK IMAGE TEMPLATE CLASSPATH BUILD-CLASSPATH ROCKSDB-LIBRARIES
# Builds IMAGE, a self-contained directory tree: the files of TEMPLATE, the jars of CLASSPATH in lib/, a minimal Java
# runtime in lib/runtime/, and the AOT caches, which halve the startup time. The new image is built next to the old one
# and replaces it when complete. An up-to-date image is left alone. BUILD-CLASSPATH has the additional
# libraries of the programs in java/, which are not shipped. For ROCKSDB-LIBRARIES, see rocksdb.sh.
set -euo pipefail
jdk=$1 image=$2 template=$3 build_classpath=$4:$5
here=$(dirname "$0")
IFS=: read -ra jars <<<"$4"

runtime_key=$(cat "$here/runtime.sh" "$jdk/release")
key=$(echo "$runtime_key"; find "$here" "$template" ! -type d -exec cksum {} + | sort; stat -c '%n %s %Y' "${jars[@]}")
if [ -e "$image/.key" ] && [ "$(cat "$image/.key")" = "$key" ]; then
  exit 0
fi
new=$image.new
rm -rf "$new"
mkdir -p "$new"
cp -R "$template"/. "$new"
chmod 755 "$new"/bin/* "$new"/sbin/*
cp "${jars[@]}" "$new/lib"
for jar in "${jars[@]##*/}"; do
  # A store never runs inside the engine.
  case $jar in
    gatun-coordination-* | gatun-embedded-* | rocksdbjni-*) echo "$jar" >>"$new/lib/classpath-tools" ;;
    *) echo "$jar" >>"$new/lib/classpath" ;;
  esac
done
if [ -e "$image/lib/runtime/.key" ] && [ "$(cat "$image/lib/runtime/.key")" = "$runtime_key" ]; then
  cp -al "$image/lib/runtime" "$new/lib/runtime"
else
  "$here/runtime.sh" "$jdk" "$jdk" "$new/lib/runtime"
  echo "$runtime_key" >"$new/lib/runtime/.key"
fi
"$here/rocksdb.sh" "$6" "$new"

# Each cache comes from a training run, and saves its class loading, linking and profiling work at later starts.
work=$(mktemp -d)
# JVM options that create a cache and log any errors. The launchers split options at spaces, which the path of the image
# may contain, so the caches are created in $work.
make_cache='-Xlog:aot*=error:stderr -XX:AOTCacheOutput='
port=
nodes=()
stop_training() {
  kill "${nodes[@]}" 2>/dev/null || true
  # The engines write their state on exit.
  wait
  rm -rf "$work"
}
trap stop_training EXIT

# Compile the programs that run only during the build.
"$jdk/bin/javac" -J-XX:TieredStopAtLevel=1 -proc:none -encoding UTF-8 -cp "$build_classpath" -d "$work/classes" "$here"/java/org/gatun/tools/build/*.java
"$jdk/bin/java" -XX:TieredStopAtLevel=1 -cp "$build_classpath:$work/classes" org.gatun.tools.build.ImageJars "$new"/lib/*.jar
# package.sh gives this time to all files.
touch -d "@${SOURCE_DATE_EPOCH:-$(date +%s)}" "$new"/lib/*.jar
# List the classes that the engine loads at its start (ClassPreloader). Bouncy Castle's provider finds its algorithms by name.
closure() (
  cd "$new/lib"
  "$jdk/bin/java" -XX:TieredStopAtLevel=1 -cp "$work/classes" org.gatun.tools.build.ClassClosure "$1" "$2" $(<classpath)
)
closure 'org/gatun/(engine|ipc|natives)/.*' '.*/BouncyCastleProvider' >"$work/gatund.preload"
# With these two libraries in its cache, the JVM would tie that to the times of the jars, which a copy of the image changes.
grep -vE '^(tools\.jackson|org\.tukaani)\.' "$work/gatund.preload" >"$new/lib/gatund.preload"
closure 'org/bouncycastle/jcajce/provider/(symmetric/AES|digest/(MD5|SHA1|SHA256|SHA384|SHA512))' '' >"$new/lib/bouncycastle.preload"
train="org.gatun.tools.TrainingLauncher $work/classes org.gatun.tools.build"

# Trains the tools against the training engine. Usage: tools CACHE-TO-MAKE|'' COMMAND…
tools() (
  export GATUN_IPC_NAME_SUFFIX=-training-$port-2 GATUN_JAVA_OPTIONS=${1:+$make_cache$1}
  shift
  home=$new
  . "$home/lib/launch.sh"
  find_cache gatun.aot
  run_java -Xmx256m $train.Training "$@"
)

# Starts node I of the ring, with JVM options and optionally a command other than gatund, and waits until it accepts clients.
start_node() {
  local i name1=node1 name2=node2 name3=node3 sessions=auto
  # Node 1 uses the datagram format of C corosync, so that the training covers mixed rings too.
  [ "$1" != 1 ] || sessions=off
  # An engine finds its nodelist entry by host name.
  local -n own=name$1
  own=$(cat /proc/sys/kernel/hostname)
  mkdir -p "$work/state$1"
  sed -e "s#@DIRECTORY@#$work#; s#@PORT@#$port#; s#@NODE@#$1#; s#@UID@#$EUID#; s#@SESSIONS@#$sessions#" \
    -e "s#@NAME1@#$name1#; s#@NAME2@#$name2#; s#@NAME3@#$name3#" \
    "$here/training.conf" >"$work/corosync.conf$1"
  GATUN_JAVA_OPTIONS=$2 "$new/sbin/${3:-gatund}" -f -c "$work/corosync.conf$1" >"$work/log$1" 2>&1 &
  nodes[$1]=$!
  for ((i = 0; i < 300; i++)); do
    ! grep -q 'ready to provide service' "$work/log$1" || return 0
    kill -0 "${nodes[$1]}" 2>/dev/null || return 1
    sleep 0.1
  done
  return 1
}

# Methods compiled in training are compiled at every start, by the same compilers. Include the per-message path, but not
# methods that are hot only during startup: Gatun's methods reach C1 after 600 calls, and C2 after 1500 more. None of them
# is inlined here, so that each has a complete profile and record. -Xbatch makes the result independent of this machine's speed.
compile_hot='-Xbatch -XX:TieredStopAtLevel=4
  -XX:Tier0InvokeNotifyFreqLog=13 -XX:Tier2InvokeNotifyFreqLog=11 -XX:Tier3InvokeNotifyFreqLog=7
  -XX:CompileCommand=quiet -XX:CompileCommand=dontinline,org.gatun.*::*
  -XX:CompileCommand=CompileThresholdScaling,org.gatun.*::*,0.03
  -XX:CompileCommand=CompileThresholdScaling,java.util.ArrayDeque::*,0.03 -XX:CompileCommand=CompileThresholdScaling,com.lmax.*::*,0.03
  -XX:Tier3InvocationThreshold=20000 -XX:Tier3MinInvocationThreshold=20000 -XX:Tier3CompileThreshold=40000 -XX:Tier3BackEdgeThreshold=600000
  -XX:Tier4InvocationThreshold=50000 -XX:Tier4MinInvocationThreshold=50000 -XX:Tier4CompileThreshold=500000 -XX:Tier4BackEdgeThreshold=6000000'
# C2 compiles the JDK only as a part of the message path, because engines would repeat its own compilations during startup.
echo '[{match: ["org/gatun/*.*", "com/lmax/*.*"], c2: {Exclude: false}}, {match: "*.*", c2: {Exclude: true}}]' >"$work/directives"
compile_hot+=" -XX:CompilerDirectivesFile=$work/directives"

# Node 2 is the training engine. It is the representative at first, then node 1 is, which joins and leaves. C2 ends a
# method's profile, so the first steps are short, and light traffic comes before heavy.
run_training() {
  rm -f "$work"/*.aot "$work/key"
  sed "s#org.gatun.engine.runtime.daemon.Gatund#$train.EngineTraining $((port + 2000))#" "$new/sbin/gatund" >"$new/sbin/training"
  chmod 755 "$new/sbin/training"
  start_node 2 "$make_cache$work/gatund.aot $compile_hot" training && start_node 3 '' || return
  tools "$work/gatun.aot" version , cfgtool -s , corosync-cfgtool -n , cfgtool -a 1 , cmapctl , corosync-cmapctl -g totem.token , \
    cmapctl -s training.key u32 1 , cmapctl -m stats , cpgtool , cpgtool -n , quorumtool -s , corosync-quorumtool -l , quorumtool -e 3 , \
    quorumtool --json , status , status --json , why , cfgtool -R , store get training key --timeout 50ms , \
    corosync-blackbox , keygen -k "$work/key" , sam true , talk 500 "-training-$port-3" || return
  start_node 1 '' || return
  tools '' talk 4000 "-training-$port-3" , load "-training-$port-3" || return
  kill "${nodes[1]}" && wait "${nodes[1]}"
  tools '' talk 4000 "-training-$port-3" , load "-training-$port-3" || return
  kill "${nodes[2]}" && wait "${nodes[2]}" && [ -s "$work/gatund.aot" ] && [ -s "$work/gatun.aot" ]
}
head -c 256 /dev/urandom >"$work/authkey"
for attempt in 1 2 3; do
  port=$((30000 + RANDOM % 2000))
  if run_training >"$work/tools" 2>&1; then
    break
  elif [ $attempt = 3 ]; then
    printf 'image: failed to create the AOT caches:\n%s\n' "$(cat "$work/tools" "$work"/log*)" >&2
    exit 1
  fi
  kill "${nodes[@]}" 2>/dev/null || true
  wait
done
rm "$new/sbin/training"
mv "$work"/{gatund,gatun}.aot "$work/gatund.preload" "$new/lib"
checks_times() { printf '%s\n' 25.0.4 "$(sed -n 's/^JAVA_VERSION="\(.*\)"/\1/p' "$jdk/release")" | sort -CV; }
for command in gatund gatun; do
  (
    home=$new
    . "$home/lib/launch.sh"
    find_cache $command.aot
    { of_jars cksum; if checks_times; then of_jars stat -Lc %Y; else echo; fi; } >"$home/lib/$command.cksum"
  )
done
# List the classes on which the recorded C2 compilations depend, for Precompiler. The JVM appends I to an interface.
GATUN_JAVA_OPTIONS=-XX:+AOTPrintTrainingInfo "$new/sbin/gatund" -v | grep -E '^  C (org/gatun|com/lmax)/.*#[0-9]+L4 ' |
  grep -oE 'dep:[a-z][^ [+]*' | sed -E 's/^dep://; s/([a-z])I$/\1/; y#/#.#' | grep -v '[.]Precompiled$' | sort -u >"$new/lib/gatund.classes" ||
  { echo 'image: the AOT cache of the engine records no C2 compilation' >&2; exit 1; }
"$new/lib/runtime/bin/java" -XX:TieredStopAtLevel=1 -cp "$build_classpath:$work/classes" org.gatun.tools.build.ManPages "$new/share/man"
mkdir -p "$new/share/bash-completion/completions"
GATUN_JAVA_OPTIONS= "$new/bin/gatun" completion >"$new/share/bash-completion/completions/gatun"
# bash-completion looks for a file named after the command.
for tool in "$new"/bin/corosync-*; do
  ln -s gatun "$new/share/bash-completion/completions/${tool##*/}"
done

# The checkout may be readable only by its owner.
chmod -R u+rwX,go+rX,go-w "$new"
echo "$key" >"$new/.key"
rm -rf "$image.old"
[ ! -e "$image" ] || mv "$image" "$image.old"
mv "$new" "$image"
rm -rf "$image.old"
