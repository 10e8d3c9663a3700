galaxy_info:
  author: The Spirula project
  description: Creates, extends and upgrades a Spirula cluster with the command spirula.
  license: Apache-2.0
  min_ansible_version: "2.14"
  platforms:
    - name: Debian
      versions: [bookworm]
