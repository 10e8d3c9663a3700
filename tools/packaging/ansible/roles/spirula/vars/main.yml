spirula_apt: >-
  apt-get install --yes --no-install-recommends -o DPkg::Lock::Timeout=600 -o DPkg::Options::=--force-confold

# The option that lets separate daemons stop although clients have to wait for them, if the operator has given it.
spirula_interruption: "{{ spirula_upgrade_options | intersect(['--interrupt-clients']) }}"
