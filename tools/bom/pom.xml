<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <!-- Without the parent: an import of this file must bring versions of Spirula only. -->
  <modelVersion>4.0.0</modelVersion>
  <groupId>io.spirula</groupId>
  <artifactId>spirula-bom</artifactId>
  <version>0.2.0</version>
  <packaging>pom</packaging>
  <name>Spirula BOM</name>
  <description>The versions of Spirula's artifacts, to import in dependencyManagement.</description>
  <licenses>
    <license>
      <name>Apache-2.0</name>
      <url>https://www.apache.org/licenses/LICENSE-2.0.txt</url>
    </license>
  </licenses>
  <developers>
    <developer><name>Spirula maintainers</name></developer>
  </developers>

  <dependencyManagement>
    <dependencies>
      <dependency><groupId>io.spirula</groupId><artifactId>spirula-crush</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.spirula</groupId><artifactId>spirula-erasure</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.spirula</groupId><artifactId>spirula-common-core</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.spirula</groupId><artifactId>spirula-common-server</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.spirula</groupId><artifactId>spirula-librados</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.spirula</groupId><artifactId>spirula-rbd</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.spirula</groupId><artifactId>spirula-librados-admin</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.spirula</groupId><artifactId>spirula-librados-micrometer</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.spirula</groupId><artifactId>spirula-mon</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.spirula</groupId><artifactId>spirula-console</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.spirula</groupId><artifactId>spirula-mgr</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.spirula</groupId><artifactId>spirula-osd</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.spirula</groupId><artifactId>spirula-mds</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.spirula</groupId><artifactId>spirula-rgw</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.spirula</groupId><artifactId>spirula-host-core</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.spirula</groupId><artifactId>spirula-host-server</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.spirula</groupId><artifactId>spirula-testing</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.spirula</groupId><artifactId>spirula-testing-containers</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.spirula</groupId><artifactId>spirula-testing-rados</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.spirula</groupId><artifactId>spirula-simulator</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.spirula</groupId><artifactId>spirula-tools</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.spirula</groupId><artifactId>spirula-librados-shaded</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.spirula</groupId><artifactId>spirula-rbd-shaded</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.spirula</groupId><artifactId>spirula-testing-shaded</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.spirula</groupId><artifactId>spirula-testing-s3-shaded</artifactId><version>${project.version}</version></dependency>
    </dependencies>
  </dependencyManagement>

  <build>
    <plugins>
      <!-- This module has no sources, but spotless:apply and exec:exec@classpath run in every module. -->
      <plugin><groupId>org.codehaus.mojo</groupId><artifactId>exec-maven-plugin</artifactId><version>3.8.1</version>
        <configuration><skip>true</skip><executable>echo</executable></configuration>
      </plugin>
      <plugin><groupId>com.diffplug.spotless</groupId><artifactId>spotless-maven-plugin</artifactId><version>3.12.0</version></plugin>
    </plugins>
  </build>
</project>
