<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent><groupId>io.spirula</groupId><artifactId>spirula-shaded</artifactId><version>0.2.0</version></parent>

  <artifactId>spirula-rbd-shaded</artifactId>
  <name>Spirula rbd shaded</name>
  <description>Disk images (RBD) in pure Java, for applications that use spirula-librados-shaded.</description>

  <properties>
    <module.name>io.spirula.rbd</module.name>
    <sources.modules>rbd</sources.modules>
  </properties>

  <dependencies>
    <dependency><groupId>io.spirula</groupId><artifactId>spirula-librados-shaded</artifactId></dependency>
    <dependency><groupId>io.spirula</groupId><artifactId>spirula-rbd</artifactId><optional>true</optional></dependency>
  </dependencies>

  <build>
    <plugins>
      <plugin>
        <artifactId>maven-shade-plugin</artifactId>
        <configuration>
          <artifactSet><includes><include>io.spirula:spirula-rbd</include></includes></artifactSet>
        </configuration>
      </plugin>
      <plugin><groupId>org.moditect</groupId><artifactId>moditect-maven-plugin</artifactId></plugin>
    </plugins>
  </build>
</project>
