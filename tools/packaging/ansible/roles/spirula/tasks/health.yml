# Only 'ceph status' is the same in all releases. Other health checks, such as RGW_DOWN, may last until the last host.

- name: Wait until all daemons and all copies are there
  ansible.builtin.command: ceph status --format json
  register: spirula_status
  until:
    - spirula_status.rc == 0
    - not (spirula_status.stdout | from_json).health.checks | list | intersect(['MON_DOWN', 'OSD_DOWN', 'FS_DEGRADED'])
    - >-
      not (spirula_status.stdout | from_json).pgmap.pgs_by_state | default([])
      | rejectattr('state_name', 'match', 'active[+]clean') | list
  retries: 360
  delay: 5
  changed_when: false
