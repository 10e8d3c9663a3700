name: Bug
description: Spirula fails, hangs, or does not do what its documents say.
labels: [bug]
body:
  - type: markdown
    attributes:
      value: >
        Do not report a vulnerability here: follow the [security policy](../security/policy) in SECURITY.md.
        Remove keys, passwords and tokens from everything that you paste.
  - type: textarea
    id: steps
    attributes:
      label: Steps
      description: Give the commands or the code that lead to the problem, and say whether it happens every time.
    validations:
      required: true
  - type: textarea
    id: result
    attributes:
      label: Result
      description: Say what happened, with the exact error, and what you expected. Say first if data is lost or wrong.
    validations:
      required: true
  - type: textarea
    id: version
    attributes:
      label: Version
      description: >
        Paste the output of `spirula --version`, or the version of the Maven artifact. During an upgrade, add that of
        `ceph versions`.
      render: text
    validations:
      required: true
  - type: dropdown
    id: setup
    attributes:
      label: Setup
      options:
        - spirula server
        - Separate daemons (spirula bootstrap or Ansible)
        - Containers
        - Kubernetes
        - A standalone S3 gateway
        - ./quickstart or vstart
        - A cluster in JUnit tests
        - The Java client with upstream Ceph
    validations:
      required: true
  - type: textarea
    id: state
    attributes:
      label: State of the cluster
      description: >
        Paste the output of `ceph status`, `ceph health detail` and `ceph osd tree`, or the text of the console's page
        Health. If a daemon has crashed, add that of `ceph crash ls` and `ceph crash info ID`.
      render: text
  - type: textarea
    id: logs
    attributes:
      label: Logs
      description: >
        Paste the daemons' lines from that time. Depending on the setup, `journalctl -u 'spirula*' -u 'ceph-*'`,
        `docker logs` or `kubectl logs` prints them.
      render: text
