version: 2
updates:
  - package-ecosystem: maven
    directories: [/, /docs/samples/*]
    schedule:
      interval: weekly
    commit-message:
      prefix: build
    groups:
      # RocksDB gets pull requests of its own, because the OSD's store reads RocksDB's internal file formats.
      maven:
        update-types: [minor, patch]
        exclude-patterns: ["org.rocksdb:*"]

  - package-ecosystem: github-actions
    directory: /
    schedule:
      interval: weekly
    commit-message:
      prefix: ci
    groups:
      actions:
        patterns: ["*"]

  - package-ecosystem: npm
    directory: /.ci/lint
    schedule:
      interval: weekly
    commit-message:
      prefix: ci
    groups:
      linters:
        patterns: ["*"]

  - package-ecosystem: docker
    directory: /tools/packaging
    schedule:
      interval: weekly
    commit-message:
      prefix: build
