<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent><groupId>io.spirula</groupId><artifactId>spirula</artifactId><version>0.2.0</version><relativePath>../../pom.xml</relativePath></parent>

  <artifactId>spirula-shaded</artifactId>
  <packaging>pom</packaging>
  <name>Spirula shaded</name>
  <description>The parent of the artifacts that contain their libraries in other packages, and so fit any application.</description>

  <!-- A module declares what it contains as optional, so that applications do not inherit it. -->
  <modules>
    <module>librados</module>
    <module>rbd</module>
    <module>testing-s3</module>
    <module>testing</module>
  </modules>

  <properties>
    <shaded.package>io.spirula.shaded</shaded.package>
  </properties>

  <dependencies>
    <!-- The logs go to the application's provider. Version 1.7 works, too. -->
    <dependency><groupId>org.slf4j</groupId><artifactId>slf4j-api</artifactId></dependency>
  </dependencies>

  <build>
    <resources>
      <resource>
        <directory>${maven.multiModuleProjectDirectory}/tools/packaging/src/main/dist/licenses</directory>
        <excludes><exclude>netty-tcnative*/</exclude></excludes>
        <targetPath>META-INF/licenses</targetPath>
      </resource>
    </resources>
    <pluginManagement>
      <plugins>
        <plugin>
          <artifactId>maven-jar-plugin</artifactId>
          <!-- Otherwise a second build would start from the classes of the first one. -->
          <configuration><forceCreation>true</forceCreation></configuration>
        </plugin>
        <plugin>
          <artifactId>maven-shade-plugin</artifactId>
          <version>3.6.2</version>
          <executions><execution><goals><goal>shade</goal></goals></execution></executions>
          <configuration>
            <createDependencyReducedPom>false</createDependencyReducedPom>
            <artifactSet>
              <excludes>
                <exclude>org.slf4j:*</exclude>
                <exclude>org.junit*:*</exclude>
                <exclude>org.opentest4j:*</exclude>
                <exclude>org.apiguardian:*</exclude>
                <exclude>org.webjars*:*</exclude>
                <exclude>io.micrometer:*</exclude>
                <exclude>io.netty:netty-transport-native-epoll</exclude>
              </excludes>
            </artifactSet>
            <filters>
              <filter>
                <artifact>*:*</artifact>
                <excludes>
                  <exclude>module-info.class</exclude>
                  <exclude>META-INF/*.SF</exclude>
                  <exclude>META-INF/*.DSA</exclude>
                  <exclude>META-INF/*.RSA</exclude>
                  <exclude>META-INF/INDEX.LIST</exclude>
                  <exclude>META-INF/io.netty.*</exclude>
                  <exclude>META-INF/native-image/</exclude>
                  <exclude>META-INF/proguard/</exclude>
                  <!-- The plugin turns a backslash into a slash, even in a regular expression. -->
                  <exclude>%regex[META-INF/services/(?!io[.]spirula[.]).*]</exclude>
                  <exclude>META-INF/versions/</exclude>
                  <exclude>**/liblz4-java.*</exclude>
                </excludes>
              </filter>
            </filters>
            <transformers>
              <transformer implementation="org.apache.maven.plugins.shade.resource.AppendingTransformer">
                <resource>META-INF/NOTICE</resource>
              </transformer>
            </transformers>
            <relocations>
              <relocation><pattern>io.netty.</pattern><shadedPattern>${shaded.package}.io.netty.</shadedPattern></relocation>
              <relocation><pattern>com.fasterxml.</pattern><shadedPattern>${shaded.package}.com.fasterxml.</shadedPattern></relocation>
              <relocation><pattern>org.bouncycastle.</pattern><shadedPattern>${shaded.package}.org.bouncycastle.</shadedPattern></relocation>
              <relocation><pattern>com.nimbusds.</pattern><shadedPattern>${shaded.package}.com.nimbusds.</shadedPattern></relocation>
              <relocation><pattern>com.google.re2j.</pattern><shadedPattern>${shaded.package}.com.google.re2j.</shadedPattern></relocation>
              <relocation><pattern>com.dynatrace.</pattern><shadedPattern>${shaded.package}.com.dynatrace.</shadedPattern></relocation>
              <relocation><pattern>net.jpountz.</pattern><shadedPattern>${shaded.package}.net.jpountz.</shadedPattern></relocation>
              <relocation><pattern>org.snakeyaml.</pattern><shadedPattern>${shaded.package}.org.snakeyaml.</shadedPattern></relocation>
            </relocations>
          </configuration>
        </plugin>
        <plugin>
          <groupId>org.moditect</groupId>
          <artifactId>moditect-maven-plugin</artifactId>
          <version>1.3.0.Final</version>
          <executions><execution><phase>package</phase><goals><goal>add-module-info</goal></goals></execution></executions>
          <configuration>
            <overwriteExistingFiles>true</overwriteExistingFiles>
            <module><moduleInfoFile>src/main/module/module-info.java</moduleInfoFile></module>
          </configuration>
        </plugin>
      </plugins>
    </pluginManagement>
  </build>
</project>
