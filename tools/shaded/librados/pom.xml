<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent><groupId>io.spirula</groupId><artifactId>spirula-shaded</artifactId><version>0.2.0</version></parent>

  <artifactId>spirula-librados-shaded</artifactId>
  <name>Spirula librados shaded</name>
  <description>The client with its administration and its metrics, for JDK 21. Depends only on the API of SLF4J.</description>

  <properties>
    <module.name>io.spirula.librados</module.name>
    <sources.modules>librados librados/admin librados/micrometer common/core</sources.modules>
  </properties>

  <dependencies>
    <dependency><groupId>io.spirula</groupId><artifactId>spirula-librados-admin</artifactId><optional>true</optional></dependency>
    <dependency><groupId>io.spirula</groupId><artifactId>spirula-librados-micrometer</artifactId><optional>true</optional></dependency>
  </dependencies>

  <build>
    <plugins>
      <plugin>
        <artifactId>maven-shade-plugin</artifactId>
      </plugin>
      <plugin><groupId>org.moditect</groupId><artifactId>moditect-maven-plugin</artifactId></plugin>
    </plugins>
  </build>
</project>
