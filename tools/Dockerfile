# Spirula's image, for those who build from a registry; it/system/container/image makes the same without one.
#   mvn -Paot -DskipTests package && docker build -t spirula tools
# docs/operate/containers.md shows how to run it.
FROM eclipse-temurin:25
# ip: what tests pull the cable with.
RUN apt-get update && apt-get install -y --no-install-recommends iproute2 && rm -rf /var/lib/apt/lists/*
RUN mkdir /var/run/ceph
COPY target/spirula /opt/spirula
ENV PATH=/opt/spirula/bin:$PATH SPIRULA_JAVA_HOME=/opt/java/openjdk
VOLUME /var/lib/ceph
ENTRYPOINT ["/opt/spirula/lib/container.sh"]
