# shellcheck shell=sh
# Prints the S3 gateway's choice of the owner of uploaded objects.
radosgw-admin ownership get
