"""The programs that the script `integrations` runs against Spirula, one in each module."""
