package io.spirula.tools.deploy;

/**
 * The shell scripts of all steps. Each script can be repeated, also after an interruption: a file {@code done} in a
 * daemon's folder marks a complete store, as with ceph-deploy.
 */
final class Scripts {
    private Scripts() {}

    /**
     * Prints the host's short name, which is also the name of its CRUSH bucket, and then its addresses. Fails if the
     * package is missing.
     */
    static String probe() {
        return """
            command -v ceph-mon > /dev/null || { echo 'the package spirula is not installed there' >&2; exit 1; }
            hostname -s 2> /dev/null || cut -d. -f1 /etc/hostname
            hostname -I 2> /dev/null || true
            """;
    }

    /**
     * Writes a ceph.conf with the cluster's fsid and monitors. If there is one of this cluster already, replaces only
     * its {@code mon host}, so that it keeps the operator's own lines.
     */
    static String configuration(String conf) {
        return """
            set -e
            mkdir -p /etc/ceph
            file=$(readlink -m /etc/ceph/ceph.conf) # a link stays one
            cat > $file.new <<'END_OF_CONF'
            %s
            END_OF_CONF
            if [ -e $file ]; then
              if ! grep -qF "$(sed -n 's/^[[:space:]]*fsid *= *//p' $file.new)" $file; then
                rm $file.new
                echo "$file belongs to another cluster: move it away first" >&2
                exit 1
              fi
              hosts=$(sed -n 's/^[[:space:]]*mon_host *= *//p' $file.new)
              sed "s|^\\([[:space:]]*mon[_ ]host *= *\\).*|\\1$hosts|" $file > $file.new
            fi
            mv $file.new $file
            """.formatted(conf.strip());
    }

    static String adminKeyring(String keyring) {
        return """
            set -e
            umask 077
            cat > /etc/ceph/ceph.client.admin.keyring <<'END_OF_KEYRING'
            %s
            END_OF_KEYRING
            """.formatted(keyring.strip());
    }

    /**
     * Creates the first monitor and the host's configuration. An interrupted run left nothing that is in use, so the
     * next one starts over.
     *
     * @param admin the keyring of client.admin
     * @param mon the keyring of the monitors
     */
    static String firstMonitor(String name, String address, String conf, String admin, String mon) {
        return """
            set -e
            %1$s
            if [ -e $folder/done ]; then
              rm -f $folder/initial.keyring /etc/ceph/ceph.conf.bootstrap
              systemctl enable --now ceph-mon@%2$s
              exit 0
            fi
            [ -e /etc/ceph/ceph.conf.bootstrap ] && rm -f /etc/ceph/ceph.conf
            [ -e /etc/ceph/ceph.conf ] || touch /etc/ceph/ceph.conf.bootstrap
            %4$s
            %5$s
            %3$s
            rm /etc/ceph/ceph.conf.bootstrap
            """.formatted(
                        folder(name),
                        name,
                        monitorStore(name, address, admin.strip() + "\n" + mon.strip()),
                        configuration(conf),
                        adminKeyring(admin));
    }

    /** Creates a monitor's store, unless it is complete, and starts the monitor. */
    static String monitor(String name, String address, String keyring) {
        return """
            set -e
            %s
            %s
            """.formatted(folder(name), monitorStore(name, address, keyring.strip()));
    }

    /**
     * Sets the variable {@code folder}. Fails if another program created the monitor there: the first keyring marks a
     * store that may be deleted, because it is not complete.
     */
    private static String folder(String name) {
        return """
            folder=/var/lib/ceph/mon/ceph-%s
            if [ -e $folder/store.db ] && ! [ -e $folder/done ] && ! [ -e $folder/initial.keyring ]; then
              echo "$folder has a monitor that 'spirula' did not create. If this cluster needs it: touch $folder/done; if nobody does, delete the folder" >&2
              exit 1
            fi""".formatted(name);
    }

    private static String monitorStore(String name, String address, String keyring) {
        return """
            if ! [ -e $folder/done ]; then
              rm -rf $folder/store.db $folder
              install -d -o ceph -g ceph -m 750 $folder
              setpriv --reuid ceph --regid ceph --init-groups \\
                sh -c 'umask 077; rm -f "$0"; cat > "$0"' $folder/initial.keyring <<'END_OF_KEYRING'
            %3$s
            END_OF_KEYRING
              setpriv --reuid ceph --regid ceph --init-groups \\
                ceph-mon -i %1$s --mkfs --public-addr %2$s --keyring $folder/initial.keyring --log-file /dev/null
              setpriv --reuid ceph --regid ceph --init-groups touch $folder/done
            fi
            rm -f $folder/initial.keyring
            systemctl enable --now ceph-mon@%1$s""".formatted(name, address, keyring);
    }

    /** Returns a text as one word of the shell. */
    static String quoted(String text) {
        return "'" + text.replace("'", "'\\''") + "'";
    }

    static String stop(String unit) {
        return "systemctl disable --now " + unit + "\n";
    }

    /**
     * Prepares a disk or a folder for an OSD, and prints the OSD's uuid. A disk gets a file system with this uuid; a
     * folder gets a file {@code osd_uuid}. Prints {@code used} on a second line if there is a complete store. Refuses
     * anything that has other data.
     */
    static String prepare(String path) {
        return """
            set -e
            path=%s
            if [ -b "$path" ]; then
              if [ "$(blkid -p -s LABEL -o value "$path")" != spirula-osd ]; then
                if [ -n "$(wipefs --no-act --parsable "$path")" ] || [ "$(lsblk --noheadings --output NAME "$path" | wc -l)" != 1 ]; then
                  echo "$path has data or partitions. If nobody needs them: wipefs --all $path" >&2
                  exit 1
                fi
                mkfs.ext4 -q -m 0 -L spirula-osd "$path" >&2
              fi
              blkid -p -s UUID -o value "$path"
              if debugfs -R 'ls -p /' "$path" 2> /dev/null | grep -q /done/; then echo used; fi
            elif [ -e "$path" ] && ! [ -d "$path" ]; then
              echo "$path is neither a disk nor a folder" >&2
              exit 1
            elif [ "${path#/dev/}" != "$path" ]; then
              echo "there is no disk $path" >&2
              exit 1
            else
              mkdir -p "$path"
              if ! [ -s "$path/osd_uuid" ]; then
                if [ -n "$(ls -A "$path" | grep -vxF -e lost+found -e osd_uuid)" ]; then
                  echo "$path is not empty: give an empty folder" >&2
                  exit 1
                fi
                cat /proc/sys/kernel/random/uuid > "$path/osd_uuid"
                sync "$path/osd_uuid"
              fi
              cat "$path/osd_uuid"
              if [ -e "$path/done" ]; then echo used; fi
            fi
            """.formatted(quoted(path));
    }

    /** Creates an OSD's store on a prepared disk or folder, unless it is complete, and starts the OSD. */
    static String osd(String id, String uuid, String path, String keyring) {
        return """
            set -e
            path=%3$s folder=/var/lib/ceph/osd/ceph-%1$s
            if [ -b "$path" ]; then
              if ! grep -q "^UUID=%2$s " /etc/fstab; then
                sed -i "\\\\|[[:space:]]$folder[[:space:]]|d" /etc/fstab
                echo "UUID=%2$s $folder ext4 noatime,nofail 0 2" >> /etc/fstab
                systemctl daemon-reload # or systemd unmounts the folder, because the previous disk is gone
              fi
              [ -L $folder ] && rm $folder
              mkdir -p $folder
              if [ "$(findmnt --noheadings --output UUID $folder)" != %2$s ]; then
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
              rm -rf $folder/store
              chown ceph:ceph $folder/
              setpriv --reuid ceph --regid ceph --init-groups \\
                sh -c 'umask 077; rm -f "$0"; cat > "$0"' $folder/keyring <<'END_OF_KEYRING'
            %4$s
            END_OF_KEYRING
              setpriv --reuid ceph --regid ceph --init-groups \\
                ceph-osd -i %1$s --mkfs --osd-uuid %2$s --log-file /dev/null
              setpriv --reuid ceph --regid ceph --init-groups touch $folder/done
            fi
            systemctl reset-failed ceph-osd@%1$s 2> /dev/null || true # otherwise, it does not start if it has failed often
            systemctl enable --now ceph-osd@%1$s
            """.formatted(id, uuid, quoted(path), keyring.strip());
    }

    /** Stores a metadata server's key, and starts the daemon. */
    static String mds(String name, String keyring) {
        return """
            set -e
            folder=/var/lib/ceph/mds/ceph-%1$s
            install -d -o ceph -g ceph -m 750 $folder
            setpriv --reuid ceph --regid ceph --init-groups \\
                sh -c 'umask 077; rm -f "$0"; cat > "$0"' $folder/keyring <<'END_OF_KEYRING'
            %2$s
            END_OF_KEYRING
            systemctl reset-failed ceph-mds@%1$s 2> /dev/null || true
            systemctl enable --now ceph-mds@%1$s
            """.formatted(name, keyring.strip());
    }

    /**
     * Installs a package that was copied to the host. Its maintainer scripts stop and start the host's daemons. Waits
     * for up to ten minutes while another program, such as unattended-upgrades, installs packages.
     */
    static String install(String file) {
        return """
            export DEBIAN_FRONTEND=noninteractive LC_ALL=C
            for attempt in $(seq 120); do
              said=$(dpkg --force-confold --install %1$s 2>&1) && { rm %1$s; exit 0; }
              case $said in *'locked by another process'*) sleep 5 ;; *) break ;; esac
            done
            echo "$said" >&2
            exit 1
            """.formatted(file);
    }
}
