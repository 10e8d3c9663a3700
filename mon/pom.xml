<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.spirula</groupId>
    <artifactId>spirula</artifactId>
    <version>0.2.0</version>
  </parent>
  <artifactId>spirula-mon</artifactId>
  <name>Spirula mon</name>
  <description>The monitor daemon.</description>

  <properties>
    <module.name>io.spirula.mon</module.name>
  </properties>

  <dependencies>
    <dependency><groupId>io.spirula</groupId><artifactId>spirula-common-server</artifactId></dependency>
    <dependency><groupId>io.spirula</groupId><artifactId>spirula-erasure</artifactId></dependency>
    <dependency><groupId>org.rocksdb</groupId><artifactId>rocksdbjni</artifactId></dependency>
    <dependency><groupId>io.spirula</groupId><artifactId>spirula-common-core</artifactId><version>${project.version}</version><type>test-jar</type><scope>test</scope></dependency>
    <dependency><groupId>ch.qos.logback</groupId><artifactId>logback-classic</artifactId><scope>test</scope></dependency>
  </dependencies>

  <build>
    <plugins>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-jar-plugin</artifactId>
        <executions>
          <!-- The monitor and the fixtures that the tests of the monitor and of the manager share. -->
          <execution>
            <goals><goal>test-jar</goal></goals>
            <configuration>
              <includes>
                <include>**/daemon/Fake*.class</include>
                <include>**/daemon/TestMonitor*.class</include>
                <include>**/daemon/*Fixture*.class</include>
              </includes>
              <!-- Maven resolves test dependencies even if it compiles no tests. The jar is empty then. -->
              <skip>false</skip>
            </configuration>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>
</project>
