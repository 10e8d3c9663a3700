name: Difference from Ceph or S3
description: A program works with upstream Ceph, Amazon S3 or MinIO, but not with Spirula.
labels: [compatibility]
body:
  - type: markdown
    attributes:
      value: >
        The page [Compatibility](../blob/HEAD/docs/COMPATIBILITY.md) lists the known differences. Report one of those,
        too, if it stops you. Remove keys, passwords, tokens and signatures from everything that you paste.
  - type: input
    id: client
    attributes:
      label: Client
      description: Name the program or the library, with its version, as `rbd --version` or `aws --version` prints it.
    validations:
      required: true
  - type: textarea
    id: request
    attributes:
      label: Command or request
      description: Give the shortest command or code that shows the difference.
      render: text
    validations:
      required: true
  - type: textarea
    id: spirula
    attributes:
      label: Spirula's answer
      description: >
        Paste the answer, and the output of `spirula --version`. For S3, `aws --debug` shows the request and the
        response.
      render: text
    validations:
      required: true
  - type: textarea
    id: other
    attributes:
      label: The other system's answer
      description: Name the system and its release. Paste its answer, or link to the document that describes it.
    validations:
      required: true
