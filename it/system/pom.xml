<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.spirula</groupId>
    <artifactId>spirula</artifactId>
    <version>0.1.0</version>
    <relativePath>../../pom.xml</relativePath>
  </parent>
  <artifactId>spirula-system-tests</artifactId>
  <name>Spirula system tests</name>
  <description>Tests of whole clusters and of interoperability with upstream Ceph, fuzz targets, and the rules of the code.</description>

  <properties>
    <module.name>io.spirula.it</module.name>
    <maven.deploy.skip>true</maven.deploy.skip>
    <!-- The clusters in memory need the optimizing compiler. It inlines as little as in the daemons, see launch.sh. -->
    <test.jvm.extra>-XX:FreqInlineSize=80 -XX:InlineSmallCode=800 -XX:MaxInlineLevel=6</test.jvm.extra>
    <!-- How many classes of system tests run at a time. They wait so much that four keep two cores busy. -->
    <system.forks>4</system.forks>
  </properties>

  <dependencies>
    <dependency><groupId>io.spirula</groupId><artifactId>spirula-testing</artifactId></dependency>
    <dependency><groupId>io.spirula</groupId><artifactId>spirula-tools</artifactId></dependency>
    <dependency><groupId>io.spirula</groupId><artifactId>spirula-librados</artifactId></dependency>
    <dependency><groupId>io.spirula</groupId><artifactId>spirula-rbd</artifactId></dependency>
    <dependency><groupId>io.spirula</groupId><artifactId>spirula-mon</artifactId></dependency>
    <dependency><groupId>io.spirula</groupId><artifactId>spirula-mgr</artifactId></dependency>
    <dependency><groupId>io.spirula</groupId><artifactId>spirula-osd</artifactId></dependency>
    <dependency><groupId>io.spirula</groupId><artifactId>spirula-mds</artifactId></dependency>
    <dependency><groupId>io.spirula</groupId><artifactId>spirula-rgw</artifactId></dependency>
    <dependency><groupId>org.junit.jupiter</groupId><artifactId>junit-jupiter-api</artifactId><scope>compile</scope></dependency>
    <dependency><groupId>ch.qos.logback</groupId><artifactId>logback-classic</artifactId></dependency>
    <!-- Maven must build the distribution before the tests that run it. -->
    <dependency><groupId>io.spirula</groupId><artifactId>spirula-packaging</artifactId><version>${project.version}</version><scope>test</scope></dependency>
    <dependency><groupId>io.spirula</groupId><artifactId>spirula-testing-containers</artifactId><scope>test</scope></dependency>
    <dependency><groupId>io.spirula</groupId><artifactId>spirula-simulator</artifactId><scope>test</scope></dependency>
    <dependency><groupId>io.spirula</groupId><artifactId>spirula-librados-admin</artifactId><scope>test</scope></dependency>
    <dependency><groupId>io.spirula</groupId><artifactId>spirula-librados-micrometer</artifactId><scope>test</scope></dependency>
    <dependency><groupId>io.spirula</groupId><artifactId>spirula-rgw</artifactId><version>${project.version}</version><type>test-jar</type><scope>test</scope></dependency>
    <dependency><groupId>software.amazon.awssdk</groupId><artifactId>s3</artifactId><scope>test</scope>
      <exclusions><exclusion><groupId>software.amazon.awssdk</groupId><artifactId>netty-nio-client</artifactId></exclusion></exclusions>
    </dependency>
    <dependency><groupId>org.apache.kafka</groupId><artifactId>kafka-clients</artifactId><scope>test</scope></dependency>
    <dependency><groupId>com.deque.html.axe-core</groupId><artifactId>selenium</artifactId><scope>test</scope></dependency>
    <dependency><groupId>com.tngtech.archunit</groupId><artifactId>archunit-junit5</artifactId><scope>test</scope></dependency>
  </dependencies>

  <build>
    <plugins>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-surefire-plugin</artifactId>
        <configuration>
          <!-- Separate JVMs and not threads, because some tests measure the heap or collect the log. -->
          <forkCount>2</forkCount>
          <!-- The same order on each machine. The browser's tests end long before Docker changes the host's network. -->
          <runOrder>alphabetical</runOrder>
          <systemPropertyVariables>
            <spirula.fork>$${surefire.forkNumber}</spirula.fork>
            <maven.home>${maven.home}</maven.home>
            <maven.repo.local>${settings.localRepository}</maven.repo.local>
          </systemPropertyVariables>
        </configuration>
        <executions>
          <execution>
            <id>default-test</id>
            <configuration><excludedGroups>system</excludedGroups></configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <groupId>org.codehaus.mojo</groupId>
        <artifactId>exec-maven-plugin</artifactId>
        <executions>
          <execution>
            <!-- Writes the class path for the script fuzz. -->
            <id>classpath</id>
            <configuration>
              <skip>false</skip>
              <executable>echo</executable>
              <classpathScope>test</classpathScope>
              <arguments><classpath/></arguments>
              <outputFile>${project.build.directory}/test.classpath</outputFile>
            </configuration>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>

  <profiles>
    <profile>
      <!-- Writes target/site/jacoco-aggregate, which covers the modules that are direct dependencies. -->
      <id>coverage</id>
      <activation><property><name>coverage</name></property></activation>
      <dependencies>
        <dependency><groupId>io.spirula</groupId><artifactId>spirula-crush</artifactId></dependency>
        <dependency><groupId>io.spirula</groupId><artifactId>spirula-erasure</artifactId></dependency>
        <dependency><groupId>io.spirula</groupId><artifactId>spirula-console</artifactId></dependency>
        <dependency><groupId>io.spirula</groupId><artifactId>spirula-common-core</artifactId></dependency>
        <dependency><groupId>io.spirula</groupId><artifactId>spirula-common-server</artifactId></dependency>
      </dependencies>
      <build>
        <plugins>
          <plugin>
            <groupId>org.jacoco</groupId>
            <artifactId>jacoco-maven-plugin</artifactId>
            <executions>
              <execution>
                <id>report</id>
                <phase>verify</phase>
                <goals><goal>report-aggregate</goal></goals>
                <configuration><includeCurrentProject>true</includeCurrentProject></configuration>
              </execution>
            </executions>
          </plugin>
        </plugins>
      </build>
    </profile>
    <profile>
      <!-- Adds Jazzer to the class path of it/system/fuzz. The targets compile and run their seeds without it. -->
      <id>fuzz</id>
      <dependencies>
        <dependency><groupId>com.code-intelligence</groupId><artifactId>jazzer</artifactId><scope>test</scope></dependency>
      </dependencies>
    </profile>
    <profile>
      <!-- Adds the tests with @SystemTier: mvn -Psystem verify -->
      <id>system</id>
      <dependencies>
        <!-- Maven must build the release before the tests that install it. -->
        <dependency><groupId>io.spirula</groupId><artifactId>spirula-release</artifactId><version>${project.version}</version><type>pom</type><scope>test</scope>
          <exclusions><exclusion><groupId>*</groupId><artifactId>*</artifactId></exclusion></exclusions>
        </dependency>
        <!-- The broker that KafkaBrokerTest starts. -->
        <dependency><groupId>org.apache.kafka</groupId><artifactId>kafka_2.13</artifactId><scope>test</scope></dependency>
      </dependencies>
      <build>
        <plugins>
          <plugin>
            <groupId>org.apache.maven.plugins</groupId>
            <artifactId>maven-surefire-plugin</artifactId>
            <executions>
              <execution>
                <id>system</id>
                <goals><goal>test</goal></goals>
                <configuration>
                  <groups>system</groups>
                  <!-- Some classes have tests of both tiers. -->
                  <reportsDirectory>${project.build.directory}/surefire-reports/system</reportsDirectory>
                  <forkCount>${system.forks}</forkCount>
                  <argLine>@{coverage.agent} ${test.jvm} -XX:TieredStopAtLevel=1</argLine>
                  <environmentVariables>
                    <!-- The daemons end before the optimizing compiler pays. Those in containers and on hosts use it. -->
                    <!-- Even the quick compiler takes a third of their time, unless it waits for hot methods. -->
                    <SPIRULA_JAVA_OPTS>-XX:TieredStopAtLevel=1 -XX:+UnlockDiagnosticVMOptions -XX:-AOTReplayTraining -XX:Tier3InvocationThreshold=800 -XX:Tier3MinInvocationThreshold=400 -XX:Tier3CompileThreshold=5000 -XX:C1MaxInlineSize=20 -XX:ArchiveRelocationMode=0</SPIRULA_JAVA_OPTS>
                    <!-- These variables keep Testcontainers from pulling helper images. The tests remove their own
                         containers, and the Docker engine is local. -->
                    <TESTCONTAINERS_RYUK_DISABLED>true</TESTCONTAINERS_RYUK_DISABLED>
                    <TESTCONTAINERS_HOST_OVERRIDE>localhost</TESTCONTAINERS_HOST_OVERRIDE>
                  </environmentVariables>
                </configuration>
              </execution>
            </executions>
          </plugin>
        </plugins>
      </build>
    </profile>
  </profiles>
</project>
