# Runs on the administrator's host. Each command completes the work of an interrupted run.

- name: Know the hosts' ssh keys
  ansible.builtin.known_hosts:
    name: "{{ item.address }}"
    key: "{{ item.address }} ssh-ed25519 {{ item.ssh_key }}"
  loop: "{{ spirula_hosts }}"
  loop_control:
    label: "{{ item.name }}"

- name: Create the cluster
  ansible.builtin.command:
    argv: [spirula, bootstrap, "{{ spirula_host.address }}"]
  changed_when: not spirula_host.has_monitor

- name: Read the options
  ansible.builtin.command: ceph config dump --format json
  register: spirula_options
  changed_when: false

- name: Set the options
  ansible.builtin.command:
    argv: [ceph, config, set, --, "{{ item.0 }}", "{{ item.1 | replace(' ', '_') }}", "{{ item.2 | string }}"]
  loop: >-
    {%- set all = [] -%}
    {%- for section, options in spirula_config.items() -%}
    {%- for name, value in options.items() -%}{{ all.append([section, name, value]) or '' }}{%- endfor -%}
    {%- endfor -%}
    {{ all }}
  changed_when: false

- name: Tell whether an option has changed
  ansible.builtin.command: ceph config dump --format json
  register: spirula_new_options
  changed_when: spirula_new_options.stdout != spirula_options.stdout
  when: spirula_config | length > 0

# This comes first, so that an older package can be installed while daemons fail with a newer one.
- name: Upgrade the hosts that have another version
  ansible.builtin.command:
    argv: "{{ ['spirula', 'upgrade', '/var/cache/spirula.deb'] + spirula_upgrade_options }}"
  register: spirula_upgrade
  changed_when: "': install ' in spirula_upgrade.stdout"

- name: Add the hosts
  ansible.builtin.command:
    argv: "{{ ['spirula', 'add-host', item.address] + (['--monitor'] if item.wants_monitor else []) }}"
  loop: "{{ spirula_hosts[1:] }}"
  loop_control:
    label: "{{ item.name }}"
  register: spirula_added
  changed_when: not item.is_configured or (not item.has_monitor and 'start a monitor' in spirula_added.stdout)

- name: Add the OSDs
  ansible.builtin.command:
    argv: "{{ ['spirula', 'add-osd', item.name] + item.devices + item.layout }}"
  loop: "{{ spirula_hosts | selectattr('devices') | list }}"
  loop_control:
    label: "{{ item.name }}"
  register: spirula_osds
  changed_when: "': start osd.' in spirula_osds.stdout"
