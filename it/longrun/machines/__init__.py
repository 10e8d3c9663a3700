"""The parts of it/longrun/three-machines."""
