# Installs the package on spirula_member, whose daemons restart with it.

- name: Wait for the cluster before the host restarts
  ansible.builtin.import_tasks: health.yml

- name: Check that clients can do without the host, or add --interrupt-clients to spirula_upgrade_options
  ansible.builtin.command:
    argv: "{{ ['ceph', item, 'ok-to-stop'] + spirula_ids }}"
  vars:
    spirula_ids: "{{ spirula_member.restarting_units | join(' ') | regex_findall('ceph-' ~ item ~ '@([^ ]+)') }}"
  loop: [mon, osd, mds]
  when: spirula_ids | length > 0 and not spirula_interruption
  register: spirula_stop
  until: spirula_stop.rc == 0
  retries: 6
  delay: 5
  changed_when: false

- name: Install the package on {{ spirula_member.name }}
  ansible.builtin.command: "{{ spirula_apt }} --reinstall --allow-downgrades /var/cache/spirula.deb"
  environment:
    DEBIAN_FRONTEND: noninteractive
  delegate_to: "{{ spirula_member.host }}"
  changed_when: true

- name: Wait for the cluster after the host has restarted
  ansible.builtin.import_tasks: health.yml
