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
    <!-- Training the AOT caches starts a cluster and takes minutes, so only the profiles below ask for it. -->
    <spirula.aot>false</spirula.aot>
    <!-- -Dspirula.packages=true also makes the tarball and the Debian package, with a Java runtime inside. -->
    <spirula.packages>false</spirula.packages>
  </properties>

  <dependencies>
    <dependency><groupId>io.spirula</groupId><artifactId>spirula-librados</artifactId></dependency>
    <dependency><groupId>io.spirula</groupId><artifactId>spirula-mon</artifactId></dependency>
    <dependency><groupId>io.spirula</groupId><artifactId>spirula-mgr</artifactId></dependency>
    <dependency><groupId>io.spirula</groupId><artifactId>spirula-osd</artifactId></dependency>
    <dependency><groupId>io.spirula</groupId><artifactId>spirula-mds</artifactId></dependency>
    <dependency><groupId>io.spirula</groupId><artifactId>spirula-rgw</artifactId></dependency>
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
  </dependencies>

  <build>
    <resources>
      <resource><directory>src/main/resources</directory><excludes><exclude>**/version.txt</exclude></excludes></resource>
      <resource><directory>src/main/resources</directory><includes><include>**/version.txt</include></includes><filtering>true</filtering></resource>
    </resources>
  </build>

  <profiles>
    <profile>
      <!-- The daemons run on Linux only. Other systems get the jars. -->
      <id>distribution</id>
      <activation><os><name>linux</name></os></activation>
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
                  <arguments>
                    <argument>-Dspirula.aot=${spirula.aot}</argument>
                    <argument>-Dspirula.packages=${spirula.packages}</argument>
                    <argument>-Dspirula.version=${project.version}</argument>
                    <argument>-cp</argument>
                    <argument>${project.build.outputDirectory}</argument>
                    <argument>io.spirula.tools.dist.Distribution</argument>
                    <argument>${project.basedir}/target/spirula</argument>
                    <argument>${project.basedir}/src/main/dist</argument>
                    <argument>${project.build.directory}/${project.build.finalName}.jar</argument>
                    <classpath/>
                  </arguments>
                </configuration>
              </execution>
            </executions>
          </plugin>
        </plugins>
      </build>
    </profile>
    <profile>
      <!-- The distribution for benchmarks: mvn -Paot -DskipTests package -->
      <id>aot</id>
      <properties><spirula.aot>true</spirula.aot></properties>
    </profile>
    <profile>
      <id>packages</id>
      <activation><property><name>spirula.packages</name><value>true</value></property></activation>
      <properties><spirula.aot>true</spirula.aot></properties>
    </profile>
    <profile>
      <!-- The system tests run the distribution and install the packages. -->
      <id>system</id>
      <properties>
        <spirula.aot>true</spirula.aot>
        <spirula.packages>true</spirula.packages>
      </properties>
    </profile>
  </profiles>
</project>
