"""The parts of it/longrun/replication and it/longrun/replication-speed."""
