#!/usr/bin/env bash
# Writes Spirula's container image to the standard output, as an archive for 'docker load' and 'podman load'. The image
# has the distribution and this machine's JDK 25, shell and C library. Needs neither a registry nor a container engine.
#
# usage: image.sh DISTRIBUTION TAG
set -euo pipefail
home=$1 tag=$2
jdk=$(cat "$home/lib/jdk")
work=$(mktemp -d)
root=$work/root
trap 'rm -rf "$work"' EXIT

mkdir -p "$root"/{opt,etc/ceph,var/lib/ceph,var/run/ceph,tmp,bin,usr/bin,proc,dev,run}
chmod 1777 "$root/tmp"
cp -r "$home" "$root/opt/spirula"
rm -rf "$root/opt/spirula/lib/aot" # The AOT caches may be for another JVM, and the image has no cksum to select them.
runtime=$root/opt/spirula/lib/runtime
if ! [ -d "$runtime" ]; then # Only -Dspirula.packages=true creates one.
  "$jdk/bin/java" "$(dirname "$0")/../java/io/spirula/tools/packaging/JavaRuntime.java" "$root/opt/spirula/lib"
fi

libraries() { # Prints the shared libraries that the given programs need, including the dynamic loader.
  ldd "$@" 2>/dev/null | grep -v ':$' | grep -oE '/[^ ]+\.so[^ ]*' | sort -u
}
programs=()
for p in sh cat dirname readlink sed mkdir rm ls sleep kill ip; do
  found=$(command -v "$p" || true)
  case $found in /*) programs+=("$found"); cp -L "$found" "$root/bin/$p" ;; esac
done
ln -sf /bin/sed "$root/usr/bin/sed"
for library in $(libraries "${programs[@]}" "$runtime/bin/java" "$runtime/lib/server/libjvm.so" "$root"/opt/spirula/lib/native/*.so) \
  $(ldconfig -p | grep -oE '/[^ ]*/lib(nss_files|nss_dns|resolv|gcc_s|stdc\+\+)\.so\.[0-9]+$' | grep -E 'x86_64|aarch64'); do
  mkdir -p "$root$(dirname "$library")"
  cp -L "$library" "$root$library"
done
printf 'root:x:0:0:root:/:/bin/sh\n' > "$root/etc/passwd"
printf 'hosts: files dns\n' > "$root/etc/nsswitch.conf"

tar -C "$root" --owner=0 --group=0 -cf "$work/layer.tar" .
cat > "$work/config.json" << END
{"architecture": "$(uname -m | sed 's/x86_64/amd64/; s/aarch64/arm64/')", "os": "linux",
 "created": "$(date -u +%FT%TZ)",
 "config": {"Env": ["PATH=/opt/spirula/bin:/bin"], "Volumes": {"/var/lib/ceph": {}},
            "Entrypoint": ["/opt/spirula/lib/container.sh"]},
 "rootfs": {"type": "layers", "diff_ids": ["sha256:$(sha256sum < "$work/layer.tar" | cut -d' ' -f1)"]}}
END
echo "[{\"Config\": \"config.json\", \"RepoTags\": [\"$tag\"], \"Layers\": [\"layer.tar\"]}]" > "$work/manifest.json"
tar -C "$work" -c manifest.json config.json layer.tar
