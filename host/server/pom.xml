<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.spirula</groupId>
    <artifactId>spirula</artifactId>
    <version>0.2.0</version>
    <relativePath>../../pom.xml</relativePath>
  </parent>
  <artifactId>spirula-host-server</artifactId>
  <name>Spirula host server</name>
  <description>The process that runs all daemons of a machine, and creates and grows their cluster.</description>

  <properties>
    <module.name>io.spirula.host.server</module.name>
  </properties>

  <dependencies>
    <dependency><groupId>io.spirula</groupId><artifactId>spirula-host-core</artifactId></dependency>
    <dependency><groupId>io.spirula</groupId><artifactId>spirula-mgr</artifactId></dependency>
    <dependency><groupId>io.spirula</groupId><artifactId>spirula-rgw</artifactId></dependency>
  </dependencies>
</project>
