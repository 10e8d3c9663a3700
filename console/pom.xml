<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.spirula</groupId>
    <artifactId>spirula</artifactId>
    <version>0.2.0</version>
  </parent>
  <artifactId>spirula-console</artifactId>
  <name>Spirula console</name>
  <description>The web console, which the manager and the standalone gateway serve.</description>

  <properties>
    <module.name>io.spirula.console</module.name>
    <!-- The gateway of spirula-testing-s3-shaded runs on JDK 21. -->
    <maven.compiler.release>21</maven.compiler.release>
    <maven.compiler.testRelease>25</maven.compiler.testRelease>
  </properties>

  <dependencies>
    <dependency><groupId>io.spirula</groupId><artifactId>spirula-common-server</artifactId></dependency>
    <dependency><groupId>org.webjars.npm</groupId><artifactId>bootstrap</artifactId><scope>runtime</scope></dependency>
    <dependency><groupId>org.webjars.npm</groupId><artifactId>bootstrap-icons</artifactId><scope>runtime</scope></dependency>
    <dependency><groupId>org.webjars.npm</groupId><artifactId>marked</artifactId><scope>runtime</scope></dependency>
    <dependency><groupId>org.webjars.npm</groupId><artifactId>preact</artifactId><scope>runtime</scope></dependency>
    <dependency><groupId>org.webjars.npm</groupId><artifactId>uplot</artifactId><scope>runtime</scope></dependency>
    <dependency><groupId>io.spirula</groupId><artifactId>spirula-common-core</artifactId><version>${project.version}</version><type>test-jar</type><scope>test</scope></dependency>
    <dependency><groupId>ch.qos.logback</groupId><artifactId>logback-classic</artifactId><scope>test</scope></dependency>
  </dependencies>

  <build>
    <resources>
      <resource><directory>src/main/resources</directory></resource>
      <resource>
        <!-- The console shows each failed health check with its entry in the runbook, and has the documents for users. -->
        <directory>../docs</directory>
        <includes><include>**/*.md</include><include>**/*.svg</include></includes>
        <excludes><exclude>ARCHITECTURE.md</exclude><exclude>internals/</exclude><exclude>samples/</exclude></excludes>
        <targetPath>io/spirula/console/site/docs</targetPath>
      </resource>
      <resource>
        <directory>../tools/release</directory>
        <includes><include>addresses.properties</include></includes>
        <targetPath>io/spirula/console</targetPath>
      </resource>
    </resources>
  </build>
</project>
