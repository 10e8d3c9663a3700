<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.spirula</groupId>
    <artifactId>spirula</artifactId>
    <version>0.1.0-SNAPSHOT</version>
  </parent>
  <artifactId>spirula-tools</artifactId>
  <name>Spirula tools</name>
  <description>The command line, the launchers and the distribution.</description>

  <properties>
    <module.name>io.spirula.tools</module.name>
    <!-- The training runs take minutes. The profiles below add them to each build whose distribution is used. -->
    <spirula.skipStartupCaches>true</spirula.skipStartupCaches>
    <!-- -Dspirula.packages=true also makes the tarball and the Debian package, with a Java runtime inside. -->
    <spirula.packages>false</spirula.packages>
  </properties>

  <dependencies>
    <dependency><groupId>io.spirula</groupId><artifactId>spirula-librados</artifactId></dependency>
    <dependency><groupId>io.spirula</groupId><artifactId>spirula-mon</artifactId></dependency>
    <dependency><groupId>io.spirula</groupId><artifactId>spirula-osd</artifactId></dependency>
    <dependency><groupId>io.spirula</groupId><artifactId>spirula-mds</artifactId></dependency>
    <dependency><groupId>io.spirula</groupId><artifactId>spirula-rgw</artifactId></dependency>
    <dependency><groupId>ch.qos.logback</groupId><artifactId>logback-classic</artifactId></dependency>
  </dependencies>

  <build>
    <plugins>
      <plugin>
        <groupId>org.codehaus.mojo</groupId>
        <artifactId>exec-maven-plugin</artifactId>
        <executions>
          <execution>
            <id>distribution</id>
            <phase>package</phase>
            <goals><goal>exec</goal></goals>
            <configuration>
              <executable>java</executable>
              <classpathScope>runtime</classpathScope>
              <commandlineArgs>-Dspirula.skipStartupCaches=${spirula.skipStartupCaches} -Dspirula.packages=${spirula.packages} -Dspirula.version=${project.version} -cp ${project.build.directory}/classes io.spirula.tools.dist.Distribution ${project.build.directory}/spirula ${project.basedir}/src/main/dist ${project.build.directory}/${project.build.finalName}.jar:%classpath</commandlineArgs>
            </configuration>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>

  <profiles>
    <profile>
      <id>distribution</id>
      <activation><property><name>skipTests</name></property></activation>
      <properties><spirula.skipStartupCaches>false</spirula.skipStartupCaches></properties>
    </profile>
    <profile>
      <id>packages</id>
      <activation><property><name>spirula.packages</name><value>true</value></property></activation>
      <properties><spirula.skipStartupCaches>false</spirula.skipStartupCaches></properties>
    </profile>
    <profile>
      <!-- The system tests run the distribution and install the packages. -->
      <id>system</id>
      <properties>
        <spirula.skipStartupCaches>false</spirula.skipStartupCaches>
        <spirula.packages>true</spirula.packages>
      </properties>
    </profile>
  </profiles>
</project>
