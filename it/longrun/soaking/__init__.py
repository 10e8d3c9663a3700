"""The parts of it/longrun/soak. it/longrun/README.md lists them."""
