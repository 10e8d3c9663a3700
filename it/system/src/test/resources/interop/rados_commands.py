#!/usr/bin/python3
"""Runs every command of the rados program, and prints the exit status and the output of each.

  rados_commands.py CEPH_CONF > it/system/src/test/resources/interop/rados_commands.txt     recorded from an upstream cluster
  rados_commands.py CEPH_CONF [RADOS]     the results of our cluster, or of another rados program than upstream's

What differs from run to run (times, numbers of clients, addresses) is replaced.
"""

import os
import re
import shlex
import subprocess
import sys
import tempfile
from concurrent.futures import ThreadPoolExecutor

CONF = sys.argv[1]
RADOS = sys.argv[2] if len(sys.argv) > 2 else "rados"
POOLS = ("commands", "copies")
FILES = {
    "ten": b"0123456789",
    "empty": b"",
    "binary": bytes(range(256)),
    "large": b"0123456789abcdef" * 600000,
    "key": b"a\0key",
}

DATA = """
lspools
put o ten
put o binary --offset 5
put new ten --offset 100
put none missing-file
put large large
put large large -b 1000000
get o out
! cmp -n 5 ten out
get o -
get missing out
get new -
get o
put o
append o ten
append appended ten
truncate o 7
truncate o -1
truncate o x
truncate missing 5
stat o
stat missing
stat2 o
touch o 1000000000
stat2 o
touch touched
create created
create created
create a b
mapext o
mapext missing
set-alloc-hint o 4194304 65536
set-alloc-hint hinted 1 1
set-alloc-hint o x 1
cp o copied
cp o
cp missing other
cp o o
cp o other --target-locator key
cp o spaced --target-nspace space
--target-pool copies cp o elsewhere
-p copies ls
ls
ls -
ls --all
-N space ls
-N space put o ten
-N space stat o
--object-locator key stat other
--object-locator key put keyed ten
stat keyed
ls --format json
ls --format json-pretty
-f xml ls
rm touched created
rm missing
rm missing created o
rm
rm appended --force-full
put "" ten
put "a b" ten
get "a b" -
"""

ATTRIBUTES = """
put o ten
setxattr o a value
setxattr o b binary --input-file binary
setxattr o c
setxattr missing c value
rm missing
listxattr o
listxattr missing
getxattr o a
getxattr o b
getxattr o missing
getxattr missing a
rmxattr o a
rmxattr o a
rmxattr missing a
setomapval o a value
setomapval o b --input-file binary
setomapval o --omap-key-file key value
setomapval o
setomapval new a value
listomapkeys o
listomapvals o
listomapkeys missing
listomapvals missing
getomapval o a
getomapval o a out
getomapval o --omap-key-file key
getomapval o missing
getomapval missing a
rmomapkey o a
rmomapkey o a
rmomapkey missing a
setomapheader o header
getomapheader o
getomapheader o out
getomapheader missing
setomapheader headed value
clearomap o
clearomap o new missing
listomapvals o
"""

SNAPSHOTS = """
put o ten
mksnap first
mksnap first
mksnap
lssnap
put o binary
mksnap second
rm new
put later ten
listsnaps o
listsnaps missing
listsnaps o --format json
-s first get o -
-s first stat o
-s first ls
-s first rm o
-s missing get o -
-s first get later -
rollback o first
rollback o missing
get o -
rollback later first
stat later
rmsnap first
rmsnap first
lssnap
rmsnap second
"""

LOCKS = """
put o ten
lock list o
lock get o l
lock get o l
lock get o l --lock-cookie other
lock get o s --lock-type shared --lock-tag tag --lock-cookie one --lock-description words
lock get o s --lock-type shared --lock-tag tag --lock-cookie two --lock-duration 100
lock get o s --lock-type shared --lock-tag another --lock-cookie three
lock get o s --lock-type wrong
lock get missing l
lock list o
lock list missing
lock info o l
lock info o s
lock info o s --format json
lock info o missing
lock break o l client.5
lock break o l wrong
lock break o
lock wrong o
lock
"""

OTHERS = """
put o ten
notify o hello
notify missing hello
listwatchers o
listwatchers missing
cache-flush o
cache-try-flush o
cache-evict o
cache-flush missing
cache-flush-evict-all
cache-try-flush-evict-all
tier-promote o
tier-promote missing
tier-flush o
tier-evict o
unset-manifest o
unset-manifest missing
set-redirect missing --target-pool copies o
set-chunk missing 0 10 --target-pool copies o 0
list-inconsistent-pg commands
list-inconsistent-pg missing
list-inconsistent-obj wrong
list-inconsistent-snapset wrong
bench 1 write -b 4096 -t 1 --no-cleanup --run-name r
bench 1 seq -t 1 --run-name r
bench 1 rand -t 1 --run-name r
bench 1 seq --run-name missing
bench 1 wrong
bench x write
cleanup --run-name r
cleanup --run-name r
cleanup --prefix nothing
load-gen --num-objects 2 --min-object-size 10 --max-object-size 20 --max-ops 2 --run-length 1 --min-op-len 1 --max-op-len 5
df
wrong
-p missing ls
--wrong
"""

WHOLE = """
put a ten
put b empty
setxattr a colour red
setomapval a key value
setomapheader a header
-N space put in-space ten
export exported
export
-p copies import exported
-p copies import exported
-p copies import --no-overwrite exported
-p copies import --dry-run exported
-p copies import ten
-p copies import missing-file
-p copies ls --all
-p copies get a -
-p copies listxattr a
-p copies listomapvals a
-p copies getomapheader a
cppool commands copies
cppool commands missing
cppool commands
purge commands
purge copies --yes-i-really-really-mean-it
-p copies ls --all
purge missing --yes-i-really-really-mean-it
"""

PARTS = {
    "data": DATA,
    "attributes": ATTRIBUTES,
    "snapshots": SNAPSHOTS,
    "locks": LOCKS,
    "others": OTHERS,
    "whole": WHOLE,
}

HIDDEN = (
    (r"\d{4}-\d\d-\d\dT\d\d:\d\d:\d\d\.\d+[+-]\d+", "<time>"),
    (r"\d{4}[-.]\d\d[-.]\d\d[ T]\d\d:\d\d:\d\d(\.\d+)?", "<time>"),
    (r"client\.\d+", "client.<n>"),
    (r"127\.0\.0\.1:\d+/\d+", "<address>"),
    (r"cookie=\d+", "cookie=<n>"),
    (r"#\d+:", "#<pool>:"),
    (r"Removed \d+ objects", "Removed <n> objects"),
)
LOG_LINE = re.compile(r"<time> [0-9a-f]+ -1 ")


def printed(output):
    text = output.decode("utf-8", "backslashreplace")
    for pattern, word in HIDDEN:
        text = re.sub(pattern, word, text, flags=re.MULTILINE)
    text = re.sub(r"(usage: rados |\s*GENERIC OPTIONS:\n).*", "<usage>", text, flags=re.DOTALL)
    return [line.rstrip() for line in text.replace("\0", "\\0").splitlines() if not LOG_LINE.match(line)]


class Part:
    """A list of commands with two pools and a directory of its own. The parts run at the same time."""

    def __init__(self, name, lines):
        self.name = name
        self.lines = lines.strip().splitlines()
        self.directory = tempfile.mkdtemp()
        self.printed = [f"== {name}"]

    def own(self, word):
        return f"{self.name}.{word}" if word in POOLS else word

    def run(self):
        for name, data in FILES.items():
            with open(os.path.join(self.directory, name), "wb") as file:
                file.write(data)
        for pool in map(self.own, POOLS):
            ceph("rm", pool, pool, "--yes-i-really-really-mean-it")
            ceph("create", pool, "8")
            ceph("application", "enable", pool, "rados")
        for line in self.lines:
            self.command(line)
        return self.printed

    def command(self, line):
        words = list(map(self.own, shlex.split(line)))
        if words[0] == "!":
            command = words[1:]
        else:
            command = [RADOS, "-c", CONF, *([] if "-p" in words else ["-p", self.own(POOLS[0])]), *words]
        result = subprocess.run(command, capture_output=True, timeout=60, stdin=subprocess.DEVNULL, cwd=self.directory)
        self.printed += [f"$ {line}", f"  exit {result.returncode}"]
        if set(words) & {"bench", "load-gen", "df", "lspools"} or line == "export":
            return  # numbers of the machine, pools of the cluster, and versions of objects
        for name, output in (("out", result.stdout), ("err", result.stderr)):
            self.printed += [f"  {name}: {text}".replace(f"{self.name}.", "") for text in printed(output)]


def ceph(*words):
    subprocess.run(["ceph", "-c", CONF, "osd", "pool", *words], check=True, capture_output=True)


def main():
    parts = [Part(name, lines) for name, lines in PARTS.items() if not sys.argv[3:] or name in sys.argv[3:]]
    with ThreadPoolExecutor(len(parts)) as threads:
        for lines in threads.map(Part.run, parts):
            print("\n".join(lines))


if __name__ == "__main__":
    main()
