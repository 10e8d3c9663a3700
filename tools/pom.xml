<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.spirula</groupId>
    <artifactId>spirula</artifactId>
    <version>0.2.0</version>
  </parent>
  <artifactId>spirula-tools</artifactId>
  <name>Spirula tools</name>
  <description>The command-line programs and the daemons' launchers.</description>

  <properties>
    <module.name>io.spirula.tools</module.name>
  </properties>

  <dependencies>
    <dependency><groupId>io.spirula</groupId><artifactId>spirula-librados</artifactId></dependency>
    <dependency><groupId>io.spirula</groupId><artifactId>spirula-rbd</artifactId></dependency>
    <dependency><groupId>io.spirula</groupId><artifactId>spirula-mon</artifactId></dependency>
    <dependency><groupId>io.spirula</groupId><artifactId>spirula-mgr</artifactId></dependency>
    <dependency><groupId>io.spirula</groupId><artifactId>spirula-osd</artifactId></dependency>
    <dependency><groupId>io.spirula</groupId><artifactId>spirula-mds</artifactId></dependency>
    <dependency><groupId>io.spirula</groupId><artifactId>spirula-rgw</artifactId></dependency>
    <dependency><groupId>io.spirula</groupId><artifactId>spirula-host-server</artifactId></dependency>
    <dependency><groupId>ch.qos.logback</groupId><artifactId>logback-classic</artifactId></dependency>
    <dependency><groupId>info.picocli</groupId><artifactId>picocli</artifactId></dependency>
    <!-- The gateway's optional libraries. Without the exclusions, BoringSSL would come for five platforms. -->
    <dependency><groupId>org.apache.kafka</groupId><artifactId>kafka-clients</artifactId><scope>runtime</scope></dependency>
    <dependency><groupId>io.netty</groupId><artifactId>netty-tcnative-classes</artifactId><scope>runtime</scope></dependency>
    <dependency><groupId>io.netty</groupId><artifactId>netty-tcnative-boringssl-static</artifactId><classifier>linux-x86_64</classifier><scope>runtime</scope>
      <exclusions><exclusion><groupId>*</groupId><artifactId>*</artifactId></exclusion></exclusions>
    </dependency>
    <dependency><groupId>io.netty</groupId><artifactId>netty-tcnative-boringssl-static</artifactId><classifier>linux-aarch_64</classifier><scope>runtime</scope>
      <exclusions><exclusion><groupId>*</groupId><artifactId>*</artifactId></exclusion></exclusions>
    </dependency>
    <dependency><groupId>io.spirula</groupId><artifactId>spirula-testing</artifactId><scope>test</scope></dependency>
  </dependencies>

  <build>
    <resources>
      <resource><directory>src/main/resources</directory><excludes><exclude>**/version.txt</exclude></excludes></resource>
      <resource><directory>src/main/resources</directory><includes><include>**/version.txt</include></includes><filtering>true</filtering></resource>
    </resources>
  </build>
</project>
