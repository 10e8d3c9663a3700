<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.spirula</groupId>
    <artifactId>spirula</artifactId>
    <version>0.2.0</version>
  </parent>
  <artifactId>spirula-mds</artifactId>
  <name>Spirula mds</name>
  <description>The metadata server of CephFS.</description>

  <properties>
    <module.name>io.spirula.mds</module.name>
    <javadoc.sources>mds/hook/*</javadoc.sources>
  </properties>

  <dependencies>
    <dependency><groupId>io.spirula</groupId><artifactId>spirula-common-server</artifactId></dependency>
    <dependency><groupId>io.spirula</groupId><artifactId>spirula-librados</artifactId></dependency>
    <dependency><groupId>ch.qos.logback</groupId><artifactId>logback-classic</artifactId><scope>test</scope></dependency>
  </dependencies>
</project>
