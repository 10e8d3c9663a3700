package io.spirula.tools.deploy;

import java.util.Objects;

/**
 * The shell scripts that create an OSD. Like all {@link Scripts}, they can be repeated.
 *
 * <p>Each place has the OSD's uuid, so no name of a device is stored. It is the uuid of the data's file system, the
 * content of a folder's file {@code osd_uuid}, or the uuid of a raw disk's only partition. The place of the database
 * has a folder of that name for each OSD. In it, {@code db} is the target of the link {@code block.db}, and {@code osd}
 * is the {@code osd_data} of an OSD with a raw disk.
 */
final class OsdScripts {
    /** Ceph's type of a partition with an OSD's data. Source: udev/95-ceph-osd.rules of ceph-disk. */
    private static final String PARTITION_TYPE = "cafecafe-9b03-4f30-b4c6-b4b80ceff106";

    private OsdScripts() {}

    /** Sets the variables {@code path}, {@code raw} and {@code db}, and defines the common functions. */
    private static String head(OsdLayout layout) {
        return """
            set -e
            path=%s raw=%s db=%s
            fail() { echo "$*" >&2; exit 1; }
            label() { blkid -p -s LABEL -o value "$1" || true; }
            fs_uuid() { blkid -p -s UUID -o value "$1"; }
            add_to_fstab() {
              [ -z "$(tail -c 1 /etc/fstab 2> /dev/null)" ] || echo >> /etc/fstab # the last line has no line break
              echo "UUID=$1 $2 ext4 noatime,nofail 0 2" >> /etc/fstab
            }
            db_root() { if [ -b "$db" ]; then echo "/var/lib/ceph/db/$(fs_uuid "$db")"; else readlink -m "$db"; fi; }
            """.formatted(
                        Scripts.quoted(layout.data()),
                        layout.isRaw() ? "yes" : "",
                        Scripts.quoted(Objects.requireNonNullElse(layout.database(), "")));
    }

    /**
     * Prepares the places of an OSD, and prints the OSD's uuid. Prints {@code used} on a second line if there is a
     * complete store. If any place has other data, refuses before it writes to one.
     */
    static String prepare(OsdLayout layout) {
        return head(layout) + checks() + """
            if [ -b "$db" ]; then
              [ "$(label "$db")" = spirula-db ] || mkfs.ext4 -q -m 0 -L spirula-db "$db" >&2
              root=$(db_root)
              if ! grep -qs " $root " /etc/fstab; then
                add_to_fstab "$(fs_uuid "$db")" "$root"
                systemctl daemon-reload
              fi
              install -d -m 755 /var/lib/ceph/db "$root"
              findmnt "$root" > /dev/null || mount -o noatime "$db" "$root"
            elif [ -n "$db" ]; then
              root=$(db_root)
              (umask 022; mkdir -p "$root")
              setpriv --reuid ceph --regid ceph --init-groups test -x "$root" || fail "the user ceph can't enter $db"
            fi
            if [ -n "$raw" ]; then
              if [ -z "$(partition)" ]; then
                dd if=/dev/zero of="$path" bs=1M count=2 conv=fsync status=none # the label of an erased OSD
                printf 'label: gpt\\nstart=1MiB, type=%s, name=spirula-block\\n' \\
                  | flock "$path" sfdisk --quiet --wipe-partitions always "$path" >&2
              fi
              uuid=$(partition)
              block=/dev/disk/by-partuuid/$uuid
              if ! [ -b $block ]; then
                partx --update "$path" || true
                udevadm trigger --settle --parent-match "$(readlink -f "$path")" || true
              fi
              [ -b $block ] || fail "udev has not created $block for the partition of $path"
              if ! [ -d "$root/$uuid/osd" ] && ! cmp -s -n 4096 $block /dev/zero; then
                fail "$path has the data of an OSD whose database is not in $db. If nobody needs it: wipefs --all $path"
              fi
              echo $uuid
              if [ -e "$root/$uuid/osd/done" ]; then echo used; fi
            elif [ -b "$path" ]; then
              [ "$(label "$path")" = spirula-osd ] || mkfs.ext4 -q -m 0 -L spirula-osd "$path" >&2
              fs_uuid "$path"
              if debugfs -R 'ls -p /' "$path" 2> /dev/null | grep -q /done/; then echo used; fi
            else
              mkdir -p "$path"
              if ! [ -s "$path/osd_uuid" ]; then
                cat /proc/sys/kernel/random/uuid > "$path/osd_uuid"
                sync "$path/osd_uuid"
              fi
              cat "$path/osd_uuid"
              if [ -e "$path/done" ]; then echo used; fi
            fi
            """.formatted(PARTITION_TYPE);
    }

    /** Fails unless each place is empty or was prepared for its purpose. Changes nothing. */
    private static String checks() {
        return """
            partition() {
              sfdisk --dump "$path" 2> /dev/null | sed -n 's/.* uuid=\\([^,]*\\), name="spirula-block".*/\\1/p' | tr A-F a-f
            }
            require_empty() {
              if [ -n "$(wipefs --no-act --parsable "$1")" ] || [ "$(lsblk --noheadings --output NAME "$1" | wc -l)" != 1 ]; then
                fail "$1 has data or partitions. If nobody needs them: wipefs --all $1"
              fi
            }
            require_folder() {
              if [ -e "$1" ] && ! [ -d "$1" ]; then fail "$1 is neither a disk nor a folder"; fi
              if [ "${1#/dev/}" != "$1" ]; then fail "there is no disk $1"; fi
            }
            if [ -n "$raw" ]; then
              case $(lsblk --nodeps --noheadings --output TYPE "$path" 2> /dev/null) in
                disk | loop) ;;
                *) fail "--raw needs a whole disk, and $path is none" ;;
              esac
              command -v sfdisk > /dev/null || fail "--raw needs the package fdisk"
              [ -n "$(partition)" ] || require_empty "$path"
            elif [ -b "$path" ]; then
              [ "$(label "$path")" = spirula-osd ] || require_empty "$path"
            else
              require_folder "$path"
              if ! [ -s "$path/osd_uuid" ] && [ -n "$(ls -A "$path" 2> /dev/null | grep -vxF -e lost+found -e osd_uuid)" ]; then
                fail "$path is not empty: give an empty folder"
              fi
            fi
            if [ -n "$db" ] && [ "$(readlink -m "$db")" = "$(readlink -m "$path")" ]; then
              fail "$db and $path are the same"
            elif [ -b "$db" ]; then
              [ "$(label "$db")" = spirula-db ] || require_empty "$db"
            elif [ -n "$db" ]; then
              require_folder "$db"
            fi
            """;
    }

    /** Creates an OSD's store in prepared places, unless it is complete, and starts the OSD. */
    static String start(String id, String uuid, OsdLayout layout, String keyring) {
        return head(layout) + """
            id=%s uuid=%s
            folder=/var/lib/ceph/osd/ceph-$id block=/dev/disk/by-partuuid/$uuid
            as_ceph() { setpriv --reuid ceph --regid ceph --init-groups "$@"; }
            if [ -n "$db" ]; then
              own=$(db_root)/$uuid
              install -d -m 755 "$own"
            fi
            if [ -n "$raw" ]; then
              path=$own/osd
              install -d -o ceph -g ceph -m 750 "$path"
              chown ceph:ceph $block # as udev does from now on
            fi
            if [ -b "$path" ]; then
              if ! grep -q "^UUID=$uuid " /etc/fstab; then
                sed -i "\\\\|[[:space:]]$folder[[:space:]]|d" /etc/fstab
                add_to_fstab $uuid $folder
                systemctl daemon-reload # or systemd unmounts the folder, because the previous disk is gone
              fi
              [ -L $folder ] && rm $folder
              mkdir -p $folder
              if [ "$(findmnt --noheadings --output UUID $folder)" != $uuid ]; then
                findmnt $folder > /dev/null && umount $folder
                mount -o noatime "$path" $folder
              fi
            else
              ! [ -L $folder ] && findmnt $folder > /dev/null && umount $folder # a link leads to the operator's disk
              sed -i "\\\\|[[:space:]]$folder[[:space:]]|d" /etc/fstab 2> /dev/null || true
              [ -d $folder ] && ! [ -L $folder ] && rmdir $folder
              ln -sfn "$(readlink -f "$path")" $folder
            fi
            if ! [ -e $folder/done ]; then
              rm -rf $folder/store $folder/block $folder/block.db
              chown ceph:ceph $folder/
              if [ -n "$db" ]; then
                rm -rf "$own/db"
                install -d -o ceph -g ceph -m 750 "$own/db"
                as_ceph ln -s "$own/db" $folder/block.db
              fi
              if [ -n "$raw" ]; then
                sync "$own" "$own/.." # the folder tells that a label on the disk is from this run
                dd if=/dev/zero of=$block bs=1M count=1 conv=fsync status=none
                as_ceph ln -s $block $folder/block
              fi
              as_ceph sh -c 'umask 077; rm -f "$0"; cat > "$0"' $folder/keyring <<'END_OF_KEYRING'
            %s
            END_OF_KEYRING
              as_ceph ceph-osd -i $id --mkfs --osd-uuid $uuid --log-file /dev/null
              as_ceph touch $folder/done
              sync $folder/
            elif [ -n "$db" ] && [ "$(readlink $folder/block.db)" != "$own/db" ]; then
              fail "the database of osd.$id is not in $db. To move it, use 'spirula replace-osd'"
            fi
            """.formatted(id, uuid, keyring.strip()) + unit();
    }

    /** Makes the OSD's unit depend on its mounts and its raw disk, permits only that disk, and starts the unit. */
    private static String unit() {
        return """
            settings=/etc/systemd/system/ceph-osd@$id.service.d
            rm -f $settings/folder.conf
            if [ -L $folder ]; then # RequiresMountsFor of the packaged unit does not follow the link
              mkdir -p $settings
              printf '[Unit]\\nRequiresMountsFor=%s\\n' "$(readlink $folder)" > $settings/folder.conf
            fi
            [ -L $folder/block.db ] || rm -f $settings/devices.conf
            if [ -n "$db" ]; then
              mkdir -p $settings
              {
                printf '[Unit]\\nRequiresMountsFor=%s\\n' "$own/db"
                if [ -n "$raw" ]; then
                  device=$(systemd-escape --path --suffix=device $block)
                  printf 'Wants=%s\\nAfter=%s\\n' "$device" "$device"
                  printf '[Service]\\nPrivateDevices=false\\nDevicePolicy=closed\\nDeviceAllow=%s rw\\n' $block
                fi
              } > $settings/devices.conf
            fi
            systemctl daemon-reload
            systemctl reset-failed ceph-osd@$id 2> /dev/null || true # otherwise, it does not start if it has failed often
            systemctl enable --now ceph-osd@$id
            """;
    }
}
