"""The clusters and helpers that the programs of it/longrun and it/bench share. README.md lists the modules."""
