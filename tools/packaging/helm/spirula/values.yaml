# The guide is docs/operate/kubernetes.md.

# The number of pods. Three or more keep serving without one of them. Two do not.
replicas: 1

# The redundancy of a new cluster. With auto it follows the pods and disks; copies=3 or a code such as 4+2 pins it.
layout: auto

# The volume claims of each pod. An upgrade cannot change them by itself.
disks:
  count: 1
  size: 10Gi
  # Empty for the default class, and "-" for volumes without a class.
  storageClass: ""

image:
  repository: spirula
  # Empty for the chart's appVersion.
  tag: ""
  # Such as sha256:0123..., which takes precedence over the tag.
  digest: ""
  pullPolicy: IfNotPresent
imagePullSecrets: []

# The server sizes itself by the memory limit. The least is 384Mi, and 96Mi more for each disk.
resources:
  requests:
    cpu: 100m
  limits:
    memory: 1Gi

# A Secret with the keys cluster-secret, access-key and secret-key. If this is empty, 'helm install' generates one.
# 'helm template' and Argo CD never generate keys, so they need a Secret of yours.
existingSecret: ""

# With "fail", pods with empty volumes join a cluster, but never create one.
ifEmpty: create

# Encrypts the cluster's keys on the volumes.
wrappingKey:
  existingSecret: ""
  # The names of the keys in that Secret, or "none". The first encrypts, and all decrypt.
  keys: [wrapping-key]

# The policies, users and buckets of docs/operate/provisioning.md. A secret is {secretKeyRef: {name: NAME, key: KEY}}.
provisioning: {}

# Further options of ceph.conf, by section, such as {global: {osd_max_backfills: 2}}.
config: {}

# TLS for S3 and the console, from a Secret of the type kubernetes.io/tls. A renewal needs no restart.
tls:
  existingSecret: ""

# The Service of S3 and the console. Another type exposes both.
service:
  type: ClusterIP
  port: 7480
  consolePort: 7481
  annotations: {}

# Each of the two hosts that is not empty gets an Ingress.
ingress:
  className: ""
  # The networks of the Ingress controller's pods. Their X-Forwarded-For and X-Forwarded-Proto count.
  trustedProxies: []
  s3:
    host: ""
    # Also serves BUCKET.HOST.
    virtualHostedBuckets: false
    tlsSecret: ""
    annotations: {}
  console:
    host: ""
    tlsSecret: ""
    annotations: {}

# Limits the connections to the pods. Each list has NetworkPolicy peers, and an empty list admits nobody.
networkPolicy:
  enabled: false
  # By default, the pods of the release's namespace may use S3.
  s3From:
    - podSelector: {}
  consoleFrom: []
  radosFrom: []
  metricsFrom: []

metrics:
  # Serves the metrics of each pod on its port 9283.
  enabled: false
  # For the Prometheus operator. This also enables the metrics.
  serviceMonitor:
    enabled: false
    labels: {}

# Volumes for other pods, through ceph-csi: see docs/operate/kubernetes.md.
csi:
  rbd:
    enabled: false
    # The namespace in which the driver runs, and which gets its ConfigMap. Empty for the release's.
    namespace: ceph-csi-rbd
    driverName: rbd.csi.ceph.com
    # The name of the StorageClass and the VolumeSnapshotClass. Empty for spirula-rbd.
    storageClass: ""
    reclaimPolicy: Delete
  cephfs:
    enabled: false
    namespace: ceph-csi-cephfs
    driverName: cephfs.csi.ceph.com
    storageClass: ""
    reclaimPolicy: Delete

podDisruptionBudget:
  enabled: true

# "soft" prefers a node for each pod, "hard" requires one, and "none" leaves it to affinity.
antiAffinity: soft
affinity: {}
nodeSelector: {}
tolerations: []
topologySpreadConstraints: []
priorityClassName: ""

podAnnotations: {}
podLabels: {}
# On OpenShift, set runAsUser, runAsGroup and fsGroup to null.
podSecurityContext:
  runAsNonRoot: true
  runAsUser: 64045
  runAsGroup: 64045
  fsGroup: 64045
  fsGroupChangePolicy: OnRootMismatch
  seccompProfile:
    type: RuntimeDefault
extraEnv: []
extraVolumes: []
extraVolumeMounts: []

# Lets an upgrade restart pods although another pod is down, which pauses the cluster.
allowPause: false

# Replaces the name of the StatefulSet, from which all other names derive.
fullnameOverride: ""
