# shellcheck shell=sh
# Tells dpkg's hook that the cluster can go back to a version. Only the newer program can know that, but the older one
# may complete the downgrade. Argument: the version.
echo "$1" | install -D -m 644 /dev/stdin /var/lib/spirula/admitted-downgrade
