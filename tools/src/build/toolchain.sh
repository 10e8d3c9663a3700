# shellcheck shell=bash
# Finds JDK 25 and Maven, or installs them into .toolchain without root. docs/internals/development.md lists the variables.

# shellcheck source=tools/src/build/steps.sh
. "${root:?}/tools/src/build/steps.sh"
# shellcheck source=tools/packaging/src/main/dist/jdk.sh
. "$root/tools/packaging/src/main/dist/jdk.sh"

# The directories of all modules.
modules=()
while read -r line; do
  [[ ! $line =~ ^\<module\>(.*)\</module\> ]] || modules+=("$root/${BASH_REMATCH[1]}")
done < "$root/pom.xml"

# Sets url, bits and sum to the JDK's archive and its SHA checksum.
# Source of the checksums: the repository adoptium/containers at f39414c9, 25/jdk/ubuntu/noble/Dockerfile.
jdk_archive() {
  local platform=
  sum=
  case $(uname -sm) in
    'Linux x86_64') platform=x64_linux sum=69264a7a211bf5029830d07bc3370f879769d62ebc5b5488e90c9343a2da0e1f ;;
    'Linux aarch64') platform=aarch64_linux sum=3e4287cb98870ba824ed698854bdc27cff984254caf66dd12cc291e7bfdde26b ;;
  esac
  url=https://github.com/adoptium/temurin25-binaries/releases/download/jdk-25.0.3%2B9
  url=${SPIRULA_JDK_URL:-$url/OpenJDK25U-jdk_${platform}_hotspot_25.0.3_9.tar.gz}
  bits=256 sum=${SPIRULA_JDK_SHA256:-$sum}
  [ -n "$sum" ] || fail "no JDK 25 found: install one for $(uname -sm) from adoptium.net, and run $0 again"
}

maven_version=3.10.3

# Does the same for Maven. Source of the checksum: the file apache-maven-3.10.3-bin.tar.gz.sha512 of the release.
maven_archive() {
  url=https://archive.apache.org/dist/maven/maven-3/$maven_version/binaries/apache-maven-$maven_version-bin.tar.gz
  url=${SPIRULA_MAVEN_URL:-$url}
  sum=7d3df2acfb4fd2a6e0e2bd19509e336484cc7c205e6c26bdba4cf5656a6513ee
  sum+=64d97e8de0350eb484b8e905c9b4b0058b9a14086293fed788599b593a3c16ff
  bits=512 sum=${SPIRULA_MAVEN_SHA512:-$sum}
}

download_progress() { echo "$(($(du -sk "$prefix" | cut -f1) / 1024)) MiB"; }
conda_progress() { echo "waiting for ${conda##*/}"; }

download_archive() {
  local download
  if command -v curl > /dev/null; then
    download=(curl -fsSL --connect-timeout 20 --speed-limit 1 --speed-time 60 -o "$archive" "$url")
  elif command -v wget > /dev/null; then
    download=(wget -t 2 -O "$archive" "$url")
  elif [ -x /usr/lib/apt/apt-helper ]; then # A minimal Debian or Ubuntu has no other HTTP client.
    download=(/usr/lib/apt/apt-helper -o Acquire::Retries=0 download-file "$url" "$archive")
  else
    fail "cannot download $2: install curl or wget, and run $0 again"
  fi
  mkdir "$prefix"
  step "Downloading $2 into .toolchain" "$1" download_progress "${download[@]}" ||
    fail_step "cannot download $url: run $0 again, or install $2 yourself"
}

# conda-forge has only an older Maven. That one gets the archive from the repository of the build's other artifacts.
resolve_maven_archive() {
  url=org.apache.maven:apache-maven:$maven_version:tar.gz:bin
  step "Downloading Maven $maven_version into .toolchain" maven maven_progress "$prefix/bin/mvn" -B -f "$root/tools/bom" -N \
    org.apache.maven.plugins:maven-dependency-plugin:3.11.0:copy "-Dartifact=$url" "-DoutputDirectory=$state" ||
    fail_step "cannot download $url: run $0 again, or install Maven yourself"
  rm -rf "$prefix" && mkdir "$prefix"
  mv "$state/apache-maven-$maven_version-bin.tar.gz" "$archive"
}

# install_archive NAME TITLE FUNCTION: checks and unpacks the archive that the function gets.
install_archive() {
  local url bits sum actual archive=$prefix/archive.tar.gz
  "$1_archive"
  "$3" "$1" "$2"
  actual=$({ "sha${bits}sum" || shasum -a "$bits"; } < "$archive" 2> /dev/null) || fail "install sha${bits}sum or shasum"
  if [ "${actual%% *}" != "$sum" ]; then
    rm -rf "$prefix"
    fail "$url has a wrong checksum, so it was deleted: run $0 again, or install $2 yourself"
  fi
  step "Unpacking $2" "$1" download_progress tar -xzof "$archive" -C "$prefix" --strip-components 1 ||
    fail_step "cannot unpack $url: install tar and gzip"
  rm "$archive"
}

# Sets conda to the first installed client of conda-forge.
find_conda() {
  local program
  for program in micromamba "${MAMBA_EXE:-mamba}" "${CONDA_EXE:-conda}"; do
    conda=$(type -P "$program") && return
  done
}

# install_tool NAME TITLE CONDA-ARGUMENT...: fills .toolchain/NAME. Only a complete installation has the file .complete.
install_tool() {
  local prefix=$state/$1 conda=''
  rm -rf "$prefix"
  mkdir -p "$state"
  if find_conda && [ "${SPIRULA_TOOLCHAIN:-}" != archives ]; then
    step "Installing $2 from conda-forge into .toolchain" "$1" conda_progress \
      "$conda" create -y -p "$prefix" --override-channels -c conda-forge "${@:3}" ||
      fail_step "${conda##*/} cannot install $2: run SPIRULA_TOOLCHAIN=archives $0"
    [ "$1" != maven ] || install_archive "$1" "$2" resolve_maven_archive
  else
    install_archive "$1" "$2" download_archive
  fi
  : > "$prefix/.complete"
}

# A newer JDK would not do, because its compiler has new warnings, and warnings are errors.
can_build() { [ "$jdk_version" = 25 ] && [ -x "$1/bin/javac" ]; }

# Sets mvn to the first of the programs that is Maven 3.10 or a later 3.x.
first_maven() {
  for mvn; do
    case $([ ! -x "$mvn" ] || "$mvn" -B --version 2> /dev/null) in
      *'Apache Maven 3.'[1-9][0-9].*) return 0 ;;
    esac
  done
  return 1
}

use_own_jdk() {
  local bundle
  [ -e "$state/jdk/.complete" ] || install_tool jdk 'JDK 25' openjdk=25.0.2
  if ! first_jdk can_build "$state/jdk" "$state/jdk/lib/jvm" || ! "$jdk/bin/java" -version 2> /dev/null; then
    rm -rf "$state/jdk"
    fail "the downloaded JDK is no JDK 25 that runs on this system: install one yourself, and run $0 again"
  fi
  for bundle in "${SSL_CERT_FILE:-}" /etc/ssl/certs/ca-certificates.crt /etc/pki/tls/certs/ca-bundle.crt; do
    [ -s "$bundle" ] || continue
    if ! cmp -s "$bundle" "$state/jdk/.trusted"; then
      step "Giving that JDK this system's CA certificates" jdk true \
        "$jdk/bin/java" "$root/tools/src/build/TrustCertificates.java" "$bundle" "$jdk" ||
        fail_step "cannot read the certificates in $bundle: name other ones in SSL_CERT_FILE"
      cat "$bundle" > "$state/jdk/.trusted"
    fi
    break
  done
}

# Reads Maven's start-up files in its place. If Maven read them, their JAVA_HOME would replace the chosen JDK.
read_mavenrc() {
  local file
  [ -z "${MAVEN_SKIP_RC:-}" ] || return 0
  for file in /usr/local/etc/mavenrc /etc/mavenrc "${HOME:-}/.mavenrc"; do
    [ -f "$file" ] || continue
    set -a +u
    # shellcheck source=/dev/null
    . "$file" || true
    set +a -u
  done
  export MAVEN_SKIP_RC=true
}

# Exports JAVA_HOME and PATH for JDK 25, and sets the array maven to the command that builds with exactly that JDK.
find_toolchain() {
  local search=true
  case ${SPIRULA_TOOLCHAIN:-} in
    '') ;;
    archives) search=false ;;
    *) fail "SPIRULA_TOOLCHAIN is 'archives' or empty, not '$SPIRULA_TOOLCHAIN'" ;;
  esac
  read_mavenrc
  prepare_jvm_environment "$root ${HOME:-}"
  { $search && find_jdk can_build "${SPIRULA_JAVA_HOME:-}"; } || use_own_jdk
  export JAVA_HOME=$jdk PATH=$jdk/bin:$PATH
  if ! $search || ! first_maven "$(type -P mvn)" "${MAVEN_HOME:-/usr/share/maven}/bin/mvn" /opt/*maven*/bin/mvn \
    "${HOME:-}"/.sdkman/candidates/maven/*/bin/mvn; then
    { [ -e "$state/maven/.complete" ] && first_maven "$state/maven/bin/mvn"; } ||
      install_tool maven Maven --no-deps maven=3.9.16
    mvn=$state/maven/bin/mvn
  fi
  # shellcheck disable=SC2034 # The callers use it.
  maven=("$mvn")
}

# Prints what Maven is doing, from its log. The programs of tools/packaging print lines that begin with "Packaging:".
# They take minutes, while Maven finishes other modules, so their last line counts until they are done.
maven_progress() {
  local lines
  # The tests' output has megabytes, which sed would need a second for.
  lines=$(LC_ALL=C grep -aE '^(.INFO. )?(Download|--- |Running |Packaging: )' "$log") || true
  sed -n 's/^Packaging: //p' <<< "$lines" | tail -n 1 | grep -vx 'done' && return
  tail -n 50 <<< "$lines" |
    sed -n -e 's|.*Download[a-z]* from .*/\([^ /]*\).jar.*|downloading \1|p' \
      -e 's|.*Download[a-z]* from .*/\([^ /]*\).pom.*|downloading \1|p' \
      -e 's/.*--- .*[cC]ompile .*@ spirula-\([a-z-]*\) ---.*/compiling \1/p' \
      -e 's/^\[INFO\] Running io\.spirula\./running /p' | tail -n 1 | grep . || echo 'starting Maven'
}

# Ends the script with the first error of Maven, or of a program that Maven has run.
fail_build() {
  fail_step "the build failed: $(sed -nE '/COMPILATION ERROR/d; s/^(\[ERROR\]|Exception in thread "main" [^ ]*) //p' "$log" |
    head -n 1 | cut -c 1-300)"
}
