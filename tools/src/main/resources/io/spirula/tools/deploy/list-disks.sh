# shellcheck shell=sh
# Prints the host's block devices as one line of JSON. Then prints a line for each disk that smartctl can ask, with its
# name and its SMART data: that of spirula-smart.timer if there is any. Arguments: the options of smartctl.
devices=$(lsblk --json --bytes --output NAME,KNAME,TYPE,SIZE,MODEL,SERIAL,RO,FSTYPE,PTTYPE,MOUNTPOINT) || exit 1
printf '%s' "$devices" | tr -d '\n'
echo
for disk in /sys/block/sd* /sys/block/nvme*; do
  name=${disk##*/}
  file=/run/spirula-smart/$name-$(cat "$disk/diskseq" 2> /dev/null).json
  if [ -e "$file" ]; then
    printf '%s %s\n' "$name" "$(tr -d '\n' < "$file")"
  elif [ -e "/dev/$name" ] && command -v smartctl > /dev/null; then
    # A dead disk can block smartctl so that it cannot be killed. So only its reader is waited for.
    report=$( (smartctl "$@" "/dev/$name" 2> /dev/null &) | timeout 20 head -c 32769 | tr -d '\n')
    [ -n "$report" ] || report='{"error":"smartctl printed nothing within 20 s"}'
    printf '%s %s\n' "$name" "$report"
  fi
done
