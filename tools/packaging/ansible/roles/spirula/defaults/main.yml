# The Debian package, on the machine that runs Ansible. It has no default.
# spirula_package: /srv/spirula_0.2.0_amd64.deb

# The defaults below follow the variables and groups of ceph-ansible, so that its inventories work.

# The address at which clients and the other hosts reach this host.
spirula_address: "{{ monitor_address | default(ansible_facts.default_ipv4.address) }}"

# Empty disks or directories. Each gets an OSD.
spirula_devices: "{{ devices | default([]) if 'osds' in group_names or 'osds' not in groups else [] }}"

# An empty, faster disk or a directory for the journals and databases of all of them; empty for none.
spirula_db_device: "{{ (dedicated_devices | default([]) + ['']) | first }}"

# Whether the data is on the disks without a file system. This needs spirula_db_device.
spirula_raw: false

# Whether the disks are encrypted.
spirula_dmcrypt: "{{ dmcrypt | default(false) }}"

# Whether this host gets a monitor. The first three hosts get one in any case.
spirula_monitor: "{{ 'mons' in group_names }}"

# Options for the monitors' configuration database, by section: {global: {cluster_network: 10.98.0.0/24}}
spirula_config: "{{ ceph_conf_overrides | default({}) }}"

# Further arguments of 'spirula upgrade', such as [--interrupt-clients], which also lets separate daemons stop.
spirula_upgrade_options: []
