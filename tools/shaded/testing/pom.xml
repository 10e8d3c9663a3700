<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent><groupId>io.spirula</groupId><artifactId>spirula-shaded</artifactId><version>0.2.0</version></parent>

  <artifactId>spirula-testing-shaded</artifactId>
  <name>Spirula testing shaded</name>
  <description>A cluster and an S3 gateway in memory, for JUnit tests on JDK 25 that use spirula-librados-shaded.</description>

  <properties>
    <module.name>io.spirula.testing</module.name>
    <sources.modules>testing</sources.modules>
  </properties>

  <dependencies>
    <dependency><groupId>io.spirula</groupId><artifactId>spirula-rbd-shaded</artifactId></dependency>
    <dependency><groupId>io.spirula</groupId><artifactId>spirula-testing</artifactId><optional>true</optional></dependency>
    <dependency><groupId>org.junit.jupiter</groupId><artifactId>junit-jupiter-api</artifactId><scope>provided</scope></dependency>
  </dependencies>

  <build>
    <plugins>
      <plugin>
        <artifactId>maven-shade-plugin</artifactId>
        <configuration>
          <!-- The shaded client has these. -->
          <artifactSet>
            <excludes combine.children="append">
              <exclude>io.spirula:spirula-crush</exclude>
              <exclude>io.spirula:spirula-common-core</exclude>
              <exclude>io.spirula:spirula-librados*</exclude>
              <exclude>io.spirula:spirula-rbd*</exclude>
              <exclude>io.netty:netty-common</exclude>
              <exclude>io.netty:netty-buffer</exclude>
              <exclude>io.netty:netty-resolver</exclude>
              <exclude>io.netty:netty-transport*</exclude>
              <exclude>com.fasterxml.jackson.core:jackson-core</exclude>
            </excludes>
          </artifactSet>
        </configuration>
      </plugin>
    </plugins>
  </build>
</project>
