# Three Spirula servers with three copies of the data. docs/operate/containers.md shows how to use this file.
name: spirula

x-server: &server
  image: spirula:latest
  command: [server, --peers, "server1,server2,server3", /var/lib/ceph/disk0]
  environment:
    SPIRULA_CLUSTER_SECRET: ${SPIRULA_CLUSTER_SECRET:?set it to a random text of at least 32 characters}
    RGW_ACCESS_KEY: ${RGW_ACCESS_KEY:?set it to the access key of the S3 root}
    RGW_SECRET_KEY: ${RGW_SECRET_KEY:?set it to the secret key of the S3 root}
    CEPH_CONF: /var/lib/ceph/disk0/ceph.conf
    SPIRULA_JAVA_OPTS: ${SPIRULA_JAVA_OPTS:-}
  healthcheck:
    test: [CMD, /opt/spirula/lib/container.sh, ready]
    interval: 5s
    timeout: 10s
    start_period: 10m
  restart: unless-stopped
  stop_grace_period: 20s
  mem_limit: 1g
  memswap_limit: 1g
  user: "64045:64045"
  read_only: true
  tmpfs: ["/tmp:size=64m"]
  cap_drop: [ALL]
  security_opt: ["no-new-privileges:true"]

# Each server has S3 and the console. S3 has no TLS here, so only this machine can reach them.
services:
  server1:
    <<: *server
    hostname: server1
    ports: ["127.0.0.1:7480:7480", "127.0.0.1:7481:7481"]
    volumes: ["server1:/var/lib/ceph"]
  server2:
    <<: *server
    hostname: server2
    ports: ["127.0.0.1:7580:7480", "127.0.0.1:7581:7481"]
    volumes: ["server2:/var/lib/ceph"]
  server3:
    <<: *server
    hostname: server3
    ports: ["127.0.0.1:7680:7480", "127.0.0.1:7681:7481"]
    volumes: ["server3:/var/lib/ceph"]

volumes:
  server1:
  server2:
  server3:
