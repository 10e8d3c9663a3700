<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.spirula</groupId>
    <artifactId>spirula</artifactId>
    <version>0.1.0</version>
  </parent>
  <artifactId>spirula-mon</artifactId>
  <name>Spirula mon</name>
  <description>The monitor daemon.</description>

  <properties>
    <module.name>io.spirula.mon</module.name>
    <!-- The other modules wait for these tests, so a second core is free. -->
    <forkCount>2</forkCount>
  </properties>

  <dependencies>
    <dependency><groupId>io.spirula</groupId><artifactId>spirula-common-server</artifactId></dependency>
    <dependency><groupId>io.spirula</groupId><artifactId>spirula-erasure</artifactId></dependency>
    <dependency><groupId>org.rocksdb</groupId><artifactId>rocksdbjni</artifactId></dependency>
    <dependency><groupId>io.spirula</groupId><artifactId>spirula-common-core</artifactId><version>${project.version}</version><type>test-jar</type><scope>test</scope></dependency>
    <!-- The tests of the daemon run it with its manager, as every monitor's process does. -->
    <dependency><groupId>io.spirula</groupId><artifactId>spirula-mgr</artifactId><scope>test</scope></dependency>
    <dependency><groupId>ch.qos.logback</groupId><artifactId>logback-classic</artifactId><scope>test</scope></dependency>
  </dependencies>
</project>
