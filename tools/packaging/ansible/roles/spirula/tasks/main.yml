# The hosts get the package. Then one of them, the administrator's host, starts the servers and gives the orders.

- name: Check the play
  ansible.builtin.assert:
    that:
      - spirula_package is defined
      - ansible_play_batch == ansible_play_hosts
    fail_msg: Set spirula_package to the .deb file, and do not use 'serial' (the manager restarts host by host).
    quiet: true
  run_once: true
  any_errors_fatal: true

- name: Look at the hosts
  ansible.builtin.shell: |
    home=/var/lib/ceph settings=/etc/default/spirula
    dpkg-query --show --showformat '${db:Status-Status}' spirula | grep -qvxE 'not-installed|config-files' &&
      echo packaged
    [ -e $home/spirula.label ] && echo server && echo configured
    ls -d $home/mon/ceph-* > /dev/null && echo configured && [ -e /etc/ceph/ceph.client.admin.keyring ] && echo monitor
    grep -qE '^[[:space:]]*(fsid|mon[_ ]host) *=' /etc/ceph/ceph.conf && echo configured
    # An interrupted bootstrap leaves settings with a home and without a token.
    [ -e $settings ] && { ! grep -q -- --home $settings || grep -q SPIRULA_JOIN_TOKEN $settings; } && echo configured
    # A package restarts the running daemons, unless a server has them that keeps its files.
    { [ -e /usr/libexec/spirula/keep-release.sh ] && systemctl is-enabled --quiet spirula; } ||
      systemctl list-units --state active,activating --plain --no-legend 'ceph-*@*.service' spirula.service |
      sed 's/\.service .*//; s/^/unit /'
    sed -nE 's/.*--wrapping-key ([^" ]+).*/key \1/p; s/^[[:space:]]*wrapping[_ -]key *= *([^#;]+).*/key \1/p' \
      $settings /etc/ceph/ceph.conf
    true
  register: spirula_state
  changed_when: false
  check_mode: false

# A role's variables are not in hostvars, but facts are.
- name: Collect each host's settings
  ansible.builtin.set_fact:
    spirula_host:
      host: "{{ inventory_hostname }}"
      name: "{{ ansible_facts.hostname }}"
      address: "{{ spirula_address }}"
      devices: "{{ spirula_devices }}"
      layout: >-
        {{ (['--raw'] if spirula_raw | bool else []) + (['--dmcrypt'] if spirula_dmcrypt | bool else [])
           + (['--block.db', spirula_db_device] if spirula_db_device else []) }}
      wants_monitor: "{{ spirula_monitor | bool }}"
      has_monitor: "{{ 'monitor' in spirula_state.stdout_lines }}"
      has_server: "{{ 'server' in spirula_state.stdout_lines }}"
      is_configured: "{{ 'configured' in spirula_state.stdout_lines }}"
      restarting_units: "{{ spirula_state.stdout | regex_findall('(?m)^unit (.+)$') }}"
      wrapping_key: "{{ (spirula_state.stdout | regex_findall('(?m)^key (.+)$') + ['']) | first | trim }}"

- name: Put hosts with monitors first
  ansible.builtin.set_fact:
    spirula_hosts: >-
      {{ ansible_play_hosts | map('extract', hostvars, 'spirula_host')
         | sort(attribute='has_monitor,wants_monitor', reverse=true) }}

- name: Refuse to create a second cluster
  ansible.builtin.assert:
    that: >-
      spirula_hosts[0].has_monitor
      or (ansible_limit is not defined and ansible_play_hosts == ansible_play_hosts_all
          and not spirula_hosts | selectattr('is_configured') | list)
    fail_msg: >-
      No host of this run has a monitor. Include one that has. A new cluster is created only without --limit, if all
      hosts answer and none belongs to a cluster.
    quiet: true
  run_once: true
  any_errors_fatal: true

# The package would replace the daemons of upstream Ceph.
- name: Refuse hosts of another installation
  ansible.builtin.assert:
    that: "'packaged' in spirula_state.stdout_lines or not spirula_host.is_configured"
    fail_msg: This host belongs to a cluster, and lacks Spirula's package. Install that yourself, or leave the host out.
    quiet: true
  any_errors_fatal: true

- name: Copy the package
  ansible.builtin.copy:
    src: "{{ spirula_package }}"
    dest: /var/cache/spirula.deb
    mode: "0644"
  any_errors_fatal: true

- name: Compare it with the installed one
  ansible.builtin.shell: |
    wanted="installed $(dpkg-deb --field /var/cache/spirula.deb Version)"
    [ "$(dpkg-query --show --showformat '${db:Status-Status} ${Version}' spirula)" = "$wanted" ] &&
      [ -e /usr/libexec/spirula/start-server.sh ] || echo outdated
  register: spirula_installed
  changed_when: false
  check_mode: false

- name: Install the package where that restarts nothing
  ansible.builtin.command: "{{ spirula_apt }} --reinstall --allow-downgrades /var/cache/spirula.deb"
  environment:
    DEBIAN_FRONTEND: noninteractive
  when: spirula_installed.stdout == 'outdated' and not spirula_host.restarting_units
  changed_when: true
  any_errors_fatal: true

- name: Install cryptsetup
  ansible.builtin.command:
    cmd: "{{ spirula_apt }} cryptsetup-bin"
    creates: /sbin/cryptsetup
  environment:
    DEBIAN_FRONTEND: noninteractive
  when: spirula_dmcrypt | bool and spirula_devices | length > 0
  any_errors_fatal: true

- name: Run the cluster
  ansible.builtin.include_tasks: cluster.yml
  when: inventory_hostname == spirula_hosts[0].host and not ansible_check_mode
