apiVersion: v2
name: spirula
description: A Ceph cluster with S3, RBD and CephFS that needs no operator
type: application
# A release replaces both versions with its own.
version: 0.2.0
appVersion: 0.2.0
kubeVersion: ">=1.27.0-0"
keywords: [ceph, s3, storage]
annotations:
  artifacthub.io/license: Apache-2.0
