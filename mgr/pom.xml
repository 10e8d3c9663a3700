<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.spirula</groupId>
    <artifactId>spirula</artifactId>
    <version>0.2.0</version>
  </parent>
  <artifactId>spirula-mgr</artifactId>
  <name>Spirula mgr</name>
  <description>The manager, which runs in a monitor's process: statistics, balancer, autoscaler, dashboard, metrics, rbd tasks and volumes.</description>

  <properties>
    <module.name>io.spirula.mgr</module.name>
  </properties>

  <dependencies>
    <dependency><groupId>io.spirula</groupId><artifactId>spirula-common-server</artifactId></dependency>
    <dependency><groupId>io.spirula</groupId><artifactId>spirula-console</artifactId></dependency>
    <dependency><groupId>io.spirula</groupId><artifactId>spirula-erasure</artifactId></dependency>
    <dependency><groupId>io.spirula</groupId><artifactId>spirula-librados</artifactId></dependency>
    <dependency><groupId>io.spirula</groupId><artifactId>spirula-rbd</artifactId></dependency>
    <dependency><groupId>io.spirula</groupId><artifactId>spirula-common-core</artifactId><version>${project.version}</version><type>test-jar</type><scope>test</scope></dependency>
    <!-- The tests of the daemon run it in a monitor, as every cluster does. -->
    <dependency><groupId>io.spirula</groupId><artifactId>spirula-mon</artifactId><scope>test</scope></dependency>
    <dependency><groupId>io.spirula</groupId><artifactId>spirula-mon</artifactId><version>${project.version}</version><type>test-jar</type><scope>test</scope></dependency>
    <dependency><groupId>io.spirula</groupId><artifactId>spirula-testing-rados</artifactId><scope>test</scope></dependency>
    <dependency><groupId>io.spirula</groupId><artifactId>spirula-mds</artifactId><scope>test</scope></dependency>
    <dependency><groupId>ch.qos.logback</groupId><artifactId>logback-classic</artifactId><scope>test</scope></dependency>
  </dependencies>
</project>
