# Runs on the administrator's host. Each command completes the work of an interrupted run.

- name: Install the package on one host after the other, where that restarts daemons
  ansible.builtin.include_tasks: restart-host.yml
  loop: "{{ spirula_hosts | selectattr('restarting_units') | list }}"
  loop_control:
    loop_var: spirula_member
    label: "{{ spirula_member.name }}"
  when: hostvars[spirula_member.host].spirula_installed.stdout == 'outdated'

- name: Create the cluster
  ansible.builtin.command:
    argv: [spirula, bootstrap, "{{ spirula_host.address }}"]
  when: not spirula_host.has_monitor
  changed_when: true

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

# This comes first, because a host can join only with the version that the cluster runs.
- name: Restart the servers that have a new package
  ansible.builtin.command:
    argv: "{{ ['spirula', 'upgrade'] + spirula_upgrade_options }}"
  when: spirula_hosts | selectattr('has_server') | list | length > 0
  register: spirula_upgrade
  changed_when: "': restart with ' in spirula_upgrade.stdout"

# For a server that runs, the command needs neither ssh nor a token.
- name: Complete the hosts that have a server
  ansible.builtin.command:
    argv: "{{ ['spirula', 'add-host', item.address] + (['--monitor'] if spirula_lacks_monitor | bool else []) }}"
  vars:
    spirula_lacks_monitor: "{{ item.wants_monitor and not item.has_monitor }}"
  loop: "{{ spirula_hosts | selectattr('has_server') | list }}"
  loop_control:
    label: "{{ item.name }}"
  changed_when: spirula_lacks_monitor | bool

- name: Add the other hosts, one after the other
  ansible.builtin.include_tasks: join.yml
  loop: "{{ spirula_hosts[(0 if spirula_host.has_monitor else 1):] | rejectattr('has_server') | list }}"
  loop_control:
    loop_var: spirula_member
    label: "{{ spirula_member.name }}"

- name: Add the OSDs
  ansible.builtin.command:
    argv: "{{ ['spirula', 'add-osd', item.name] + item.devices + item.layout }}"
  loop: "{{ spirula_hosts | selectattr('devices') | list }}"
  loop_control:
    label: "{{ item.name }}"
  register: spirula_osds
  changed_when: "': start osd.' in spirula_osds.stdout"
