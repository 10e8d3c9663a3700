<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent><groupId>io.spirula</groupId><artifactId>spirula-shaded</artifactId><version>0.2.0</version></parent>

  <artifactId>spirula-testing-s3-shaded</artifactId>
  <name>Spirula testing S3 shaded</name>
  <description>An S3 gateway in memory, for JUnit tests on JDK 21. Depends only on the API of SLF4J.</description>

  <properties>
    <module.name>io.spirula.testing.s3</module.name>
    <sources.modules>testing</sources.modules>
    <javadoc.sources>testing/{S3*,EmbeddedGateway}</javadoc.sources>
    <shaded.package>io.spirula.testing.shaded</shaded.package>
  </properties>

  <dependencies>
    <dependency><groupId>io.spirula</groupId><artifactId>spirula-testing</artifactId><optional>true</optional></dependency>
    <dependency><groupId>org.junit.jupiter</groupId><artifactId>junit-jupiter-api</artifactId><scope>provided</scope></dependency>
  </dependencies>

  <build>
    <plugins>
      <plugin>
        <artifactId>maven-shade-plugin</artifactId>
        <configuration>
          <artifactSet>
            <excludes combine.children="append">
              <exclude>io.spirula:spirula-mon</exclude>
              <exclude>io.spirula:spirula-mgr</exclude>
              <exclude>io.spirula:spirula-osd</exclude>
              <exclude>io.spirula:spirula-mds</exclude>
              <exclude>io.spirula:spirula-rbd</exclude>
              <exclude>io.spirula:spirula-erasure</exclude>
              <exclude>io.spirula:spirula-host-core</exclude>
              <exclude>io.spirula:spirula-testing-rados</exclude>
              <exclude>at.yawk.lz4:lz4-java</exclude>
            </excludes>
          </artifactSet>
          <filters combine.children="append">
            <filter>
              <artifact>io.spirula:spirula-testing</artifact>
              <includes><include>**/S3*</include><include>**/EmbeddedGateway*</include></includes>
            </filter>
          </filters>
          <!-- The application may have any version of Spirula's client. -->
          <relocations combine.children="append">
            <relocation><pattern>io.spirula.common.</pattern><shadedPattern>${shaded.package}.common.</shadedPattern></relocation>
            <relocation><pattern>io.spirula.console.</pattern><shadedPattern>${shaded.package}.console.</shadedPattern></relocation>
            <relocation><pattern>io.spirula.crush.</pattern><shadedPattern>${shaded.package}.crush.</shadedPattern></relocation>
            <relocation><pattern>io.spirula.librados.</pattern><shadedPattern>${shaded.package}.librados.</shadedPattern></relocation>
            <relocation><pattern>io.spirula.rgw.</pattern><shadedPattern>${shaded.package}.rgw.</shadedPattern></relocation>
          </relocations>
        </configuration>
      </plugin>
    </plugins>
  </build>
</project>
