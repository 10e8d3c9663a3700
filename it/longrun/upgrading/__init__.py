"""The parts of it/longrun/upgrade. The hosts, the users and their checks are those of `soaking`."""
