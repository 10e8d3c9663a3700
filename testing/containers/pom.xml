<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.spirula</groupId>
    <artifactId>spirula</artifactId>
    <version>0.2.0</version>
    <relativePath>../../pom.xml</relativePath>
  </parent>
  <artifactId>spirula-testing-containers</artifactId>
  <name>Spirula testing containers</name>
  <description>A cluster of Docker containers for the tests of applications, started by Testcontainers.</description>

  <properties>
    <module.name>io.spirula.testing.containers</module.name>
    <javadoc.sources>testing/containers/*</javadoc.sources>
  </properties>

  <dependencies>
    <dependency><groupId>io.spirula</groupId><artifactId>spirula-testing</artifactId></dependency>
    <dependency><groupId>io.spirula</groupId><artifactId>spirula-tools</artifactId></dependency>
    <dependency><groupId>org.testcontainers</groupId><artifactId>testcontainers</artifactId></dependency>
  </dependencies>
</project>
