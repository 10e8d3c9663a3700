# shellcheck shell=sh
# Finds a JDK 25 and execs a program's JVM. Every command in bin/ sources this file, with the variable home set to the
# distribution and these positional parameters: MAIN-CLASS AOT-CACHE-NAME KIND ARGUMENT...
main=$1 cache=$2 kind=$3
shift 3
case "$cache $*" in
  radosgw\ *--standalone*) cache=radosgw-standalone ;; # It needs other classes than a gateway on a cluster.
  radosgw-admin\ *bucket\ import*) kind=client ;; # It may run for hours.
  spirula\ server\ * | spirula\ recover\ *) cache=spirula-server kind=daemon ;;
esac

# shellcheck source=jdk.sh
. "${home:?}/lib/jdk.sh"
can_run() { [ "$jdk_version" -ge 25 ] 2>/dev/null; }
built=
[ ! -r "$home/lib/jdk" ] || read -r built < "$home/lib/jdk"
if ! find_jdk can_run "${SPIRULA_JAVA_HOME:-}" "$home/lib/runtime" "$built"; then
  echo "${0##*/}: no JDK 25 found: install one, and put it on the PATH or name it in JAVA_HOME" >&2
  exit 127
fi

if [ "$kind" != daemon ]; then # In the default locale, arguments are UTF-8, as for upstream Ceph's Python programs.
  case ${LC_ALL:-${LC_CTYPE:-${LANG:-C}}} in
    C | POSIX) export LC_ALL=C.UTF-8 ;;
  esac
fi

# Error messages of the C library must stay English, because Java reports ENOSPC only by its text.
if [ -n "${LC_ALL:-}" ]; then
  export LC_CTYPE="$LC_ALL"
  unset LC_ALL
fi
export LC_MESSAGES=C
prepare_jvm_environment "$home $*"

options="--enable-native-access=ALL-UNNAMED --sun-misc-unsafe-memory-access=allow -XX:-UsePerfData"
options="$options -Dio.netty.leakDetection.level=disabled -Dio.netty.machineId=02:00:00:00:00:00:00:01 -Dio.netty.noPreferDirect=false"
options="$options -Dio.netty.jfr.enabled=false"
case $cache in # These two run imports, which by default could reuse only five of their connections.
  radosgw-admin | radosgw-standalone) options="$options -Dhttp.maxConnections=65" ;;
esac
export ROCKSDB_MUSL_LIBC=false # lib/native is for glibc. RocksDB would start a shell to find that out.
# By default, AOT caches have machine code for the builder's processor, which JDK 25 also runs on an older one.
options="$options -XX:+UnlockDiagnosticVMOptions -XX:-AOTAdapterCaching -XX:-AOTStubCaching"
# Any release of the JDK may drop a tuning option. JDK 26 has no Tier0ProfileDelayFactor.
[ "$jdk_version" = 25 ] || options="$options -XX:+IgnoreUnrecognizedVMOptions"
lazy="-XX:-AOTReplayTraining -XX:Tier3InvocationThreshold=1500"
lazy="$lazy -XX:Tier3MinInvocationThreshold=700 -XX:Tier3CompileThreshold=8000"
case $kind in
  short) # Leaves out what pays only in a long-lived process: the native transport and generated accessors.
    options="$options -XX:+UseSerialGC -XX:TieredStopAtLevel=1 -Xmx1g -Djdk.reflect.useNativeAccessorOnly=true"
    options="$options -Dio.netty.transport.noNative=true -Dio.netty.allocator.type=unpooled"
    # Most methods that the JVM would compile eagerly run too rarely to repay the compilation.
    options="$options $lazy"
    ;;
  client) options="$options -XX:+UseSerialGC -Xmx2g" ;;
  daemon)
    # A full collection of the serial collector stops an OSD for most of a second after each million writes, because their
    # log entries fill the old generation.
    options="$options -XX:+UseG1GC -XX:G1HeapRegionSize=4m -XX:MaxTenuringThreshold=1"
    # Memory follows use. By default, G1 would grow the heap to eight times its live objects, and keep that. This heap grows
    # in small steps if it is nearly full or the collector is busy. An idle daemon asks for the collection that shrinks it.
    options="$options -Xms32m -XX:GCTimeRatio=1 -XX:MinHeapFreeRatio=20 -XX:MaxHeapFreeRatio=60"
    options="$options -XX:+UnlockExperimentalVMOptions -XX:G1ExpandByPercentOfAvailable=0"
    options="$options -XX:+ExplicitGCInvokesConcurrent -XX:TrimNativeHeapInterval=3000"
    case $cache in # Each of Netty's arenas takes 4 MiB at a time, which only a gateway's buffers need.
      ceph-*) options="$options -Dio.netty.allocator.maxOrder=7" ;;
      spirula-server) options="$options -Dio.netty.allocator.numDirectArenas=$((($(nproc) + 1) / 2))" ;;
    esac
    # Daemons follow the monitors' DNS names. By default, the JVM keeps an address for 30 s.
    options="$options -Dsun.net.inetaddr.ttl=2"
    export MALLOC_ARENA_MAX="${MALLOC_ARENA_MAX:-2}" # Each arena keeps memory that RocksDB has freed.
    # The heap has at most 2 GiB, and less under a lower memory limit, such as a container's. A daemon's buffers and queues
    # follow its heap. Each share gives 2 GiB with the MemoryMax of the daemon's unit. -Xmx overrides both options.
    case $cache in
      ceph-mon) share=67 ;;
      ceph-mds) share=50 ;;
      *) share=40 ;;
    esac
    options="$options -XX:ErgoHeapSizeLimit=2g -XX:MaxRAMPercentage=$share"
    # Log entries keep about half of the heap alive. With G1's own threshold, it marks them again and again.
    options="$options -XX:-G1UseAdaptiveIHOP -XX:InitiatingHeapOccupancyPercent=70"
    # Inlining only small methods halves the compiler's time, and costs a warmed-up daemon little.
    options="$options -XX:FreqInlineSize=80 -XX:InlineSmallCode=1600 -XX:MaxInlineLevel=12"
    # By default, a method that was cold while the AOT cache was trained stays unoptimized for 50,000 calls or more.
    options="$options -XX:Tier0ProfileDelayFactor=2 -XX:Tier2ProfileDelayFactor=10"
    # The JVM's fatal error log becomes a crash report. A service can write neither to / nor to a /tmp that outlasts it.
    options="$options -XX:+CrashOnOutOfMemoryError"
    [ ! -w /var/lib/ceph/crash ] || options="$options -XX:ErrorFile=/var/lib/ceph/crash/hs_err_pid%p.log"
    if [ "$cache" = ceph-mon ]; then # Little of its code is hot, so compiling ahead would only delay its start.
      options="$options $lazy -XX:Tier4InvocationThreshold=15000 -XX:Tier4CompileThreshold=60000"
      options="$options -XX:Tier4BackEdgeThreshold=200000"
    fi
    if [ "$cache" = ceph-osd ]; then # What survives one collection is mostly log entries.
      # G1's young collections then run no Cleaner, so a buffer that nobody has released returns to its pool late.
      options="$options -XX:MaxTenuringThreshold=0"
    fi
    if [ "$cache" = spirula-server ]; then
      options="$options -XX:+UseCompactObjectHeaders -XX:ErgoHeapSizeLimit=8g"
      previous=
      for word; do # The heap gets its share of --memory. The program refuses a value that is malformed or too small.
        case "$previous $word" in
          '--memory '* | *' --memory='*)
            thousandths=$(printf '%s\n' "${word#--memory=}" | # Of a MiB, because a shell has no fractions.
              sed -nE 's/[_+[:space:]Ii]//g; s/^/0/; s/^0*([0-9]{1,15})(\.([0-9]+))?([KMGTkmgt]?)[Bb]?$/\1.\3000\4/p' |
              sed -E 's/(.*)\.(...)[0-9]*/(\1*1000+1\2-1000)/; s,\)$,)/1024/1024,' |
              sed 's,[Kk],/1024,; s/[Mm]//; s/[Gg]/*1024/; s/[Tt]/*1024*1024/')
            mib=$((${thousandths:-0} * share / 100000))
            options="$options -Xmx$((mib < 64 ? 64 : mib > 30000 ? 30000 : mib))m"
            ;;
        esac
        previous=$word
      done
    fi
    if [ "$cache" = ceph-osd ] || [ "$cache" = ceph-mds ] || [ "$cache" = radosgw ]; then
      # These daemons' time goes into CPU cache misses, which smaller objects make rarer. So would huge pages, for 30 MiB.
      options="$options -XX:+UseCompactObjectHeaders"
    fi
    ;;
esac
read -r jars < "$home/lib/classpath"
if [ "$kind" != daemon ]; then # Commands log nothing, and logback takes longer to start than most of them run.
  options="$options -Dslf4j.internal.verbosity=ERROR -Dslf4j.provider=org.slf4j.helpers.NOP_FallbackServiceProvider"
fi
path='' used=''
set -f # The class path is split at its colons below, without globbing.
words=$IFS IFS=:
for jar in $jars; do
  case $kind/$cache/$jar in
    short/*/logback-* | client/*/logback-*) continue ;;
    daemon/ceph-mon/* | daemon/radosgw* | daemon/spirula-server/*) ;;
    */radosgw-admin/bc* | */ceph-*store-tool/bc* | */spirula*/bc*) ;; # They may read a client certificate for Vault.
    */bc*-jdk18on-*) continue ;; # Bouncy Castle's jars are large, and only the programs above need them.
    */bootstrap-* | */marked-* | */preact-* | */uplot-*) continue ;; # Only these daemons serve the console.
    */nimbus-jose-jwt-*) continue ;; # Only these daemons verify the tokens of identity providers.
  esac
  case $kind/$cache/$jar in
    daemon/radosgw* | daemon/spirula-server/*) ;;
    */kafka-clients-* | */netty-tcnative-*) continue ;; # Only gateways need these, and each jar delays a start.
  esac
  path=$path:$home/lib/$jar used=${used:+$used:}$jar
done
runs() { [ "$cache" = "$1" ] || [ "$cache" = spirula-server ]; }
if runs ceph-mds && [ -d "$home/lib/fs-hooks" ]; then # jars with hooks, see docs/use/hooks.md
  path="$path:$home/lib/fs-hooks/*"
fi
if runs ceph-osd && [ -d "$home/lib/rados-classes" ]; then # jars with object classes, see docs/use/object-classes.md
  path="$path:$home/lib/rados-classes/*" # The JVM expands the wildcard.
fi
# The JVM does not always notice that a jar has changed since its AOT cache was created, and then runs the old classes.
# So the name of an AOT cache has a checksum of the jars and of the JDK.
aot='' recording=''
case " ${SPIRULA_AOT_CACHES:-$cache} " in # The build lists the AOT caches that a command and its children record.
  *" $cache "*) recording=${SPIRULA_AOT_OUTPUT:-} ;;
esac
if [ -n "$recording" ] || [ -d "$home/lib/aot" ]; then
  # shellcheck disable=SC2086 # IFS splits the list into the jars' names.
  sums=$(cd "$home/lib" && cksum $used "$jdk/release" 2>/dev/null)
  IFS=$words
  id=0
  while read -r crc _; do
    id=$(((id * 31 + ${crc:-0}) % 4294967291))
  done <<EOF
$sums
EOF
  if [ -z "$sums" ]; then
    : # Without checksums, no AOT cache can be validated.
  elif [ -n "$recording" ]; then
    aot=-XX:AOTCacheOutput=$recording/$cache-$id.aot
  elif [ -f "$home/lib/aot/$cache-$id.aot" ]; then
    aot=-XX:AOTCache=$home/lib/aot/$cache-$id.aot
    options="$options -Xlog:aot=off -Xlog:cds=off"
  fi
fi
IFS=$words
set +f

reset=
case "$kind $*" in
  daemon*--mkfs*) options="$options -XX:TieredStopAtLevel=1 -XX:-AOTReplayTraining" ;; # It exits within seconds.
  daemon*) # Under nohup, the JVM would never get the SIGHUP that reopens the log. A shell cannot undo that, but env can.
    case $(sed -n 's/^SigIgn:.*\(.\)$/\1/p' /proc/self/status 2>/dev/null) in
      [13579bdf]) env --default-signal=HUP true 2>/dev/null && reset='env --default-signal=HUP' ;;
    esac
    ;;
esac
# `ps` and `pgrep -f` look for a daemon's program in the arguments, where the JVM's come first. So its name is one of them.
# shellcheck disable=SC2086 # The options are split into words.
exec $reset "$jdk/bin/java" $options ${aot:+"$aot"} ${SPIRULA_JAVA_OPTS:-} -Djava.library.path="$home/lib/native" -Dspirula.home="$home" -cp "${path#:}" -Dspirula.program="${0##*/}" "$main" "$@"
