# Creates, extends or upgrades a cluster on the hosts of the groups mons and osds. See docs/operate/operations.md.
- name: Run a Spirula cluster
  hosts: mons:osds
  become: true
  roles:
    - spirula
