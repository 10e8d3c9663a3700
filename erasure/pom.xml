<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.spirula</groupId>
    <artifactId>spirula</artifactId>
    <version>0.2.0</version>
  </parent>
  <artifactId>spirula-erasure</artifactId>
  <name>Spirula erasure</name>
  <description>Erasure codes: plugins, profiles and kernels.</description>

  <properties>
    <module.name>io.spirula.erasure</module.name>
    <javadoc.sources>erasure/*</javadoc.sources>
    <!-- The fast kernels use this module where it is present. -->
    <vector.module>jdk.incubator.vector</vector.module>
    <!-- They need the optimizing compiler with its default limits. -->
    <argLine>@{coverage.agent} ${test.jvm} --add-modules ${vector.module}</argLine>
  </properties>

  <build>
    <plugins>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-compiler-plugin</artifactId>
        <configuration>
          <compilerArgs combine.children="append">
            <arg>--add-modules</arg>
            <arg>${vector.module}</arg>
          </compilerArgs>
        </configuration>
      </plugin>
    </plugins>
  </build>
</project>
