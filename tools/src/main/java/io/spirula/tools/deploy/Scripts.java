package io.spirula.tools.deploy;

/**
 * The shell scripts of all steps but those of {@link OsdScripts}. Each script can be repeated, also after an
 * interruption: a file {@code done} in a daemon's folder marks a complete store, as with ceph-deploy.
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
