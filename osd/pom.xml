<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.spirula</groupId>
    <artifactId>spirula</artifactId>
    <version>0.2.0</version>
  </parent>
  <artifactId>spirula-osd</artifactId>
  <name>Spirula osd</name>
  <description>The storage daemon.</description>

  <properties>
    <module.name>io.spirula.osd</module.name>
    <javadoc.sources>osd/cls/* osd/hook/*</javadoc.sources>
  </properties>

  <dependencies>
    <dependency><groupId>io.spirula</groupId><artifactId>spirula-common-server</artifactId></dependency>
    <dependency><groupId>io.spirula</groupId><artifactId>spirula-erasure</artifactId></dependency>
    <dependency><groupId>org.rocksdb</groupId><artifactId>rocksdbjni</artifactId></dependency>
    <dependency><groupId>com.github.luben</groupId><artifactId>zstd-jni</artifactId></dependency>
    <dependency><groupId>at.yawk.lz4</groupId><artifactId>lz4-java</artifactId></dependency>
    <dependency><groupId>ch.qos.logback</groupId><artifactId>logback-classic</artifactId><scope>test</scope></dependency>
  </dependencies>

  <build>
    <plugins>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-jar-plugin</artifactId>
        <executions>
          <execution>
            <id>default-jar</id>
            <configuration><excludes><exclude>io/spirula/osd/store/simulated/**</exclude></excludes></configuration>
          </execution>
          <!-- The simulator needs these devices also in a build without tests, in which a test-jar would be empty. -->
          <execution>
            <id>simulated</id>
            <goals><goal>jar</goal></goals>
            <configuration>
              <classifier>simulated</classifier>
              <includes><include>io/spirula/osd/store/simulated/**</include><include>META-INF/LICENSE</include><include>META-INF/NOTICE</include></includes>
              <archive><manifestEntries><Automatic-Module-Name>${module.name}.store.simulated</Automatic-Module-Name></manifestEntries></archive>
            </configuration>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>
</project>
