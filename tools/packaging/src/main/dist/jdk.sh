# shellcheck shell=sh
# Finds and prepares a JDK. The launchers and the build's scripts share this file, so that they choose the same one.

# Sets jdk_version to the feature release of the JDK in directory $1, such as 25. Reads the file 'release', because
# starting a JVM is slow. Fails if the directory has no JDK.
read_jdk_version() {
  [ -x "$1/bin/java" ] && [ -r "$1/release" ] || return 1
  # shellcheck disable=SC2034 # The callers use jdk_version.
  while IFS='=".+-' read -r jdk_property _ jdk_version _ || [ -n "$jdk_property" ]; do
    [ "$jdk_property" != JAVA_VERSION ] || return 0
  done < "$1/release"
  return 1
}

# first_jdk TEST DIRECTORY...: sets jdk to the first directory with a JDK that the function TEST accepts.
first_jdk() {
  jdk_test=$1
  shift
  for jdk; do
    if [ -n "$jdk" ] && read_jdk_version "$jdk" && "$jdk_test" "$jdk"; then
      return 0
    fi
  done
  return 1
}

# find_jdk TEST DIRECTORY...: like first_jdk, but goes on with JAVA_HOME, the PATH and the usual directories.
find_jdk() {
  first_jdk "$@" "${JAVA_HOME:-}" && return
  jdk_path=$PATH:
  while [ -n "$jdk_path" ]; do
    jdk=${jdk_path%%:*}/java jdk_path=${jdk_path#*:}
    [ -x "$jdk" ] && jdk=$(readlink -f "$jdk") && first_jdk "$1" "${jdk%/bin/java}" && return
  done
  first_jdk "$1" /usr/lib/jvm/* /usr/lib64/jvm/* /usr/java/* /opt/java/* /opt/*jdk* \
    "${HOME:-}"/.sdkman/candidates/java/* "${HOME:-}"/.jdks/* "${HOME:-}"/.asdf/installs/java/* \
    "${HOME:-}"/.local/share/mise/installs/java/* \
    /Library/Java/JavaVirtualMachines/*/Contents/Home "${HOME:-}"/Library/Java/JavaVirtualMachines/*/Contents/Home \
    /opt/homebrew/opt/openjdk*/libexec/openjdk.jdk/Contents/Home
}

# prepare_jvm_environment TEXT: corrects settings with which a JVM would not start. TEXT has the paths that it must open.
prepare_jvm_environment() {
  case $1 in
    *[!\ -~]*) # A locale that is not installed means ASCII to the JVM.
      case $(locale charmap 2>&1) in
        *ANSI_X3.4* | *'Cannot set'*) export LC_ALL=C.UTF-8 ;;
      esac
      ;;
  esac
  case ${JAVA_TOOL_OPTIONS:-}${JDK_JAVA_OPTIONS:-}${_JAVA_OPTIONS:-}${MAVEN_OPTS:-} in
    *-XX:+Use*GC*) # Spirula chooses a collector for each program, and the JVM refuses a second one.
      jdk_options=
      for jdk_variable in JAVA_TOOL_OPTIONS JDK_JAVA_OPTIONS _JAVA_OPTIONS MAVEN_OPTS; do
        eval "jdk_options=\${$jdk_variable:-}"
        [ -z "$jdk_options" ] ||
          export "$jdk_variable=$(printf %s "$jdk_options" | sed -E 's/-XX:\+Use(Serial|Parallel|G1|Z|Shenandoah)GC//g')"
      done
      ;;
  esac
}
