<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.spirula</groupId>
    <artifactId>spirula</artifactId>
    <version>0.2.0</version>
    <relativePath>../../pom.xml</relativePath>
  </parent>
  <artifactId>spirula-host-core</artifactId>
  <name>Spirula host core</name>
  <description>Runs several daemons in one process, and has the first steps of every cluster and OSD.</description>

  <properties>
    <module.name>io.spirula.host.core</module.name>
  </properties>

  <dependencies>
    <dependency><groupId>io.spirula</groupId><artifactId>spirula-librados</artifactId></dependency>
    <dependency><groupId>io.spirula</groupId><artifactId>spirula-mon</artifactId></dependency>
    <dependency><groupId>io.spirula</groupId><artifactId>spirula-osd</artifactId></dependency>
    <dependency><groupId>io.spirula</groupId><artifactId>spirula-mds</artifactId></dependency>
  </dependencies>
</project>
