<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.spirula</groupId>
    <artifactId>spirula</artifactId>
    <version>0.2.0</version>
  </parent>
  <artifactId>spirula-crush</artifactId>
  <name>Spirula crush</name>
  <description>CRUSH placement: maps, rules, mapping and the text compiler, without any dependency.</description>

  <properties>
    <module.name>io.spirula.crush</module.name>
    <javadoc.sources>crush/*</javadoc.sources>
    <maven.compiler.release>21</maven.compiler.release>
  </properties>
</project>
