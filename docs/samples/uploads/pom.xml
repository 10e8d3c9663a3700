<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>org.springframework.boot</groupId>
    <artifactId>spring-boot-starter-parent</artifactId>
    <version>4.2.1</version>
    <relativePath/>
  </parent>
  <groupId>org.example</groupId>
  <artifactId>uploads</artifactId>
  <version>1.0</version>
  <name>Uploads</name>
  <description>Keeps files in a Ceph cluster: an example of Spirula's client in Spring Boot.</description>

  <properties>
    <java.version>25</java.version>
    <spirula.version>0.2.0</spirula.version>
  </properties>

  <dependencyManagement>
    <dependencies>
      <dependency>
        <groupId>io.spirula</groupId><artifactId>spirula-bom</artifactId><version>${spirula.version}</version>
        <type>pom</type><scope>import</scope>
      </dependency>
    </dependencies>
  </dependencyManagement>

  <dependencies>
    <dependency>
      <groupId>org.springframework.boot</groupId><artifactId>spring-boot-starter-webmvc</artifactId>
    </dependency>
    <dependency>
      <groupId>org.springframework.boot</groupId><artifactId>spring-boot-starter-actuator</artifactId>
    </dependency>
    <dependency>
      <groupId>io.spirula</groupId><artifactId>spirula-librados</artifactId>
    </dependency>
    <dependency>
      <groupId>io.spirula</groupId><artifactId>spirula-librados-micrometer</artifactId>
    </dependency>
    <dependency>
      <groupId>io.spirula</groupId><artifactId>spirula-testing</artifactId><scope>test</scope>
    </dependency>
    <dependency>
      <groupId>io.spirula</groupId><artifactId>spirula-testing-containers</artifactId><scope>test</scope>
    </dependency>
    <dependency>
      <groupId>org.junit.jupiter</groupId><artifactId>junit-jupiter</artifactId><scope>test</scope>
    </dependency>
  </dependencies>

  <build>
    <plugins>
      <plugin><groupId>org.springframework.boot</groupId><artifactId>spring-boot-maven-plugin</artifactId></plugin>
    </plugins>
  </build>
</project>
