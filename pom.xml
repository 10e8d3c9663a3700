<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <groupId>io.spirula</groupId>
  <artifactId>spirula</artifactId>
  <version>0.2.0</version>
  <packaging>pom</packaging>
  <name>Spirula</name>
  <description>A Ceph cluster written in Java.</description>
  <!-- The published poms get url and scm from tools/release/addresses.properties. -->
  <licenses>
    <license>
      <name>Apache-2.0</name>
      <url>https://www.apache.org/licenses/LICENSE-2.0.txt</url>
    </license>
  </licenses>
  <developers>
    <developer><name>Spirula maintainers</name></developer>
  </developers>

  <modules>
    <module>tools/bom</module>
    <module>it/support</module>
    <module>crush</module>
    <module>erasure</module>
    <module>common/core</module>
    <module>common/server</module>
    <module>console</module>
    <module>librados</module>
    <module>librados/admin</module>
    <module>librados/micrometer</module>
    <module>mon</module>
    <module>osd</module>
    <module>mds</module>
    <module>host/core</module>
    <module>testing/rados</module>
    <module>rbd</module>
    <module>mgr</module>
    <module>rgw</module>
    <module>host/server</module>
    <module>testing</module>
    <module>tools</module>
    <module>tools/packaging</module>
    <module>testing/containers</module>
    <module>it/simulator</module>
    <module>tools/release</module>
    <module>it/system</module>
  </modules>

  <properties>
    <project.build.sourceEncoding>UTF-8</project.build.sourceEncoding>
    <!-- The date of the release. A fixed time makes the jars reproducible. -->
    <project.build.outputTimestamp>2027-01-04T00:00:00Z</project.build.outputTimestamp>
    <!-- The libraries that applications embed override this with 21. -->
    <maven.compiler.release>25</maven.compiler.release>
    <netty.version>4.2.22.Final</netty.version>
    <rocksdb.version>11.14.0</rocksdb.version>
    <zstd.version>1.6.0-3</zstd.version>
    <lz4.version>1.17.1</lz4.version>
    <jackson.version>2.23.1</jackson.version>
    <bouncycastle.version>1.87</bouncycastle.version>
    <nimbus.version>10.11.2</nimbus.version>
    <re2j.version>1.9</re2j.version>
    <hash4j.version>0.32.0</hash4j.version>
    <snakeyaml-engine.version>3.2</snakeyaml-engine.version>
    <kafka.version>4.4.0</kafka.version>
    <micrometer.version>1.18.1</micrometer.version>
    <bootstrap.version>5.3.9</bootstrap.version>
    <bootstrap-icons.version>1.13.2</bootstrap-icons.version>
    <marked.version>18.1.3</marked.version>
    <!-- CVE-2026-22028 came with 10.26.5, and no release with its fix (10.27.3, 10.28.2) is a WebJar yet. -->
    <preact.version>10.26.4</preact.version>
    <uplot.version>1.6.30</uplot.version>
    <axe.version>4.14.1</axe.version>
    <cyclonedx.version>13.5.0</cyclonedx.version>
    <picocli.version>4.7.7</picocli.version>
    <slf4j.version>2.0.20</slf4j.version>
    <logback.version>1.6.10</logback.version>
    <junit.version>6.1.3</junit.version>
    <assertj.version>3.27.7</assertj.version>
    <archunit.version>1.5.1</archunit.version>
    <jazzer.version>0.30.0</jazzer.version>
    <testcontainers.version>2.0.5</testcontainers.version>
    <jacoco.version>0.8.16</jacoco.version>
    <jmh.version>1.37</jmh.version>
    <errorprone.version>2.54.0</errorprone.version>
    <nullaway.version>0.14.4</nullaway.version>
    <jspecify.version>1.0.1</jspecify.version>
    <palantir-format.version>2.103.0</palantir-format.version>
    <awssdk.version>2.61.10</awssdk.version>
    <!-- Tests that measure the heap need a full collection to leave no garbage. -->
    <test.jvm>-Xms1g -Xmx2g -XX:ReservedCodeCacheSize=240m -XX:+UseSerialGC -XX:MarkSweepDeadRatio=0 ${test.jvm.linux} --enable-native-access=ALL-UNNAMED --sun-misc-unsafe-memory-access=allow</test.jvm>
    <!-- The optimizing compiler inlines as little as in the daemons, see launch.sh. ./run-tests turns it off for the
         quick tier, whose tests end before it pays. -->
    <test.jit>-XX:FreqInlineSize=80 -XX:InlineSmallCode=800 -XX:MaxInlineLevel=6</test.jit>
    <test.jvm.extra/>
    <argLine>@{coverage.agent} ${test.jvm} ${test.jit} ${test.jvm.extra}</argLine>
    <!-- The tags of the tests to run. The quick tier has none: see docs/internals/testing.md. -->
    <groups>none()</groups>
    <!-- The seconds after which a test counts as hung. -->
    <spirula.deadline>300</spirula.deadline>
    <!-- The profiles linux and coverage set these options. -->
    <test.jvm.linux/>
    <coverage.agent/>
  </properties>

  <dependencyManagement>
    <dependencies>
      <dependency><groupId>io.spirula</groupId><artifactId>spirula-bom</artifactId><version>${project.version}</version><type>pom</type><scope>import</scope></dependency>
      <dependency><groupId>io.netty</groupId><artifactId>netty-bom</artifactId><version>${netty.version}</version><type>pom</type><scope>import</scope></dependency>
      <dependency><groupId>com.fasterxml.jackson</groupId><artifactId>jackson-bom</artifactId><version>${jackson.version}</version><type>pom</type><scope>import</scope></dependency>
      <dependency><groupId>org.junit</groupId><artifactId>junit-bom</artifactId><version>${junit.version}</version><type>pom</type><scope>import</scope></dependency>
      <dependency><groupId>org.rocksdb</groupId><artifactId>rocksdbjni</artifactId><version>${rocksdb.version}</version></dependency>
      <dependency><groupId>com.github.luben</groupId><artifactId>zstd-jni</artifactId><version>${zstd.version}</version></dependency>
      <dependency><groupId>at.yawk.lz4</groupId><artifactId>lz4-java</artifactId><version>${lz4.version}</version></dependency>
      <dependency><groupId>org.bouncycastle</groupId><artifactId>bcpkix-jdk18on</artifactId><version>${bouncycastle.version}</version></dependency>
      <dependency><groupId>com.nimbusds</groupId><artifactId>nimbus-jose-jwt</artifactId><version>${nimbus.version}</version></dependency>
      <dependency><groupId>com.google.re2j</groupId><artifactId>re2j</artifactId><version>${re2j.version}</version></dependency>
      <dependency><groupId>com.dynatrace.hash4j</groupId><artifactId>hash4j</artifactId><version>${hash4j.version}</version></dependency>
      <dependency><groupId>org.snakeyaml</groupId><artifactId>snakeyaml-engine</artifactId><version>${snakeyaml-engine.version}</version></dependency>
      <!-- The gateway does not compress its records, so it needs none of the compressors. -->
      <dependency><groupId>org.apache.kafka</groupId><artifactId>kafka-clients</artifactId><version>${kafka.version}</version>
        <exclusions><exclusion><groupId>*</groupId><artifactId>*</artifactId></exclusion></exclusions>
      </dependency>
      <dependency><groupId>io.micrometer</groupId><artifactId>micrometer-observation</artifactId><version>${micrometer.version}</version></dependency>
      <dependency><groupId>io.micrometer</groupId><artifactId>micrometer-core</artifactId><version>${micrometer.version}</version></dependency>
      <dependency><groupId>org.webjars.npm</groupId><artifactId>bootstrap</artifactId><version>${bootstrap.version}</version></dependency>
      <dependency><groupId>org.webjars.npm</groupId><artifactId>bootstrap-icons</artifactId><version>${bootstrap-icons.version}</version></dependency>
      <dependency><groupId>org.webjars.npm</groupId><artifactId>marked</artifactId><version>${marked.version}</version></dependency>
      <dependency><groupId>org.webjars.npm</groupId><artifactId>preact</artifactId><version>${preact.version}</version></dependency>
      <dependency><groupId>org.webjars.npm</groupId><artifactId>uplot</artifactId><version>${uplot.version}</version></dependency>
      <!-- The tests use only this jar's copy of axe.min.js. -->
      <dependency><groupId>com.deque.html.axe-core</groupId><artifactId>selenium</artifactId><version>${axe.version}</version>
        <exclusions><exclusion><groupId>*</groupId><artifactId>*</artifactId></exclusion></exclusions>
      </dependency>
      <dependency><groupId>org.cyclonedx</groupId><artifactId>cyclonedx-core-java</artifactId><version>${cyclonedx.version}</version></dependency>
      <dependency><groupId>com.github.package-url</groupId><artifactId>packageurl-java</artifactId><version>1.5.0</version></dependency>
      <dependency><groupId>info.picocli</groupId><artifactId>picocli</artifactId><version>${picocli.version}</version></dependency>
      <dependency><groupId>org.slf4j</groupId><artifactId>slf4j-api</artifactId><version>${slf4j.version}</version></dependency>
      <dependency><groupId>ch.qos.logback</groupId><artifactId>logback-classic</artifactId><version>${logback.version}</version></dependency>
      <dependency><groupId>org.jspecify</groupId><artifactId>jspecify</artifactId><version>${jspecify.version}</version></dependency>
      <dependency><groupId>org.assertj</groupId><artifactId>assertj-core</artifactId><version>${assertj.version}</version></dependency>
      <dependency><groupId>com.tngtech.archunit</groupId><artifactId>archunit</artifactId><version>${archunit.version}</version></dependency>
      <dependency><groupId>com.code-intelligence</groupId><artifactId>jazzer</artifactId><version>${jazzer.version}</version></dependency>
      <dependency><groupId>org.testcontainers</groupId><artifactId>testcontainers</artifactId><version>${testcontainers.version}</version></dependency>
      <dependency><groupId>software.amazon.awssdk</groupId><artifactId>s3</artifactId><version>${awssdk.version}</version></dependency>
      <dependency><groupId>org.openjdk.jmh</groupId><artifactId>jmh-core</artifactId><version>${jmh.version}</version></dependency>
      <dependency><groupId>org.openjdk.jmh</groupId><artifactId>jmh-generator-annprocess</artifactId><version>${jmh.version}</version></dependency>
    </dependencies>
  </dependencyManagement>

  <dependencies>
    <dependency><groupId>org.jspecify</groupId><artifactId>jspecify</artifactId><scope>provided</scope></dependency>
    <dependency><groupId>org.junit.jupiter</groupId><artifactId>junit-jupiter</artifactId><scope>test</scope></dependency>
    <dependency><groupId>org.assertj</groupId><artifactId>assertj-core</artifactId><scope>test</scope></dependency>
  </dependencies>

  <build>
    <pluginManagement>
      <plugins>
        <plugin><groupId>org.apache.maven.plugins</groupId><artifactId>maven-clean-plugin</artifactId><version>3.5.0</version></plugin>
        <plugin><groupId>org.apache.maven.plugins</groupId><artifactId>maven-resources-plugin</artifactId><version>3.5.0</version></plugin>
        <plugin><groupId>org.apache.maven.plugins</groupId><artifactId>maven-jar-plugin</artifactId><version>3.5.1</version>
          <configuration><archive><manifestEntries><Automatic-Module-Name>${module.name}</Automatic-Module-Name></manifestEntries></archive></configuration>
        </plugin>
        <plugin><groupId>org.apache.maven.plugins</groupId><artifactId>maven-assembly-plugin</artifactId><version>3.8.0</version></plugin>
        <plugin><groupId>org.apache.maven.plugins</groupId><artifactId>maven-install-plugin</artifactId><version>3.2.0</version></plugin>
        <plugin><groupId>org.apache.maven.plugins</groupId><artifactId>maven-deploy-plugin</artifactId><version>3.2.0</version></plugin>
        <plugin><groupId>org.apache.maven.plugins</groupId><artifactId>maven-dependency-plugin</artifactId><version>3.11.0</version></plugin>
        <plugin><groupId>org.codehaus.mojo</groupId><artifactId>exec-maven-plugin</artifactId><version>3.8.1</version></plugin>
        <plugin>
          <!-- ./mvnw spotless:apply formats all sources in place. -->
          <groupId>com.diffplug.spotless</groupId>
          <artifactId>spotless-maven-plugin</artifactId>
          <version>3.12.0</version>
          <configuration>
            <lineEndings>UNIX</lineEndings>
            <java>
              <!-- The samples are not modules, so the root project formats them. -->
              <includes><include>src/*/java/**/*.java</include><include>docs/samples/*/src/**/*.java</include></includes>
              <palantirJavaFormat>
                <version>${palantir-format.version}</version>
                <style>PALANTIR</style>
                <formatJavadoc>true</formatJavadoc>
              </palantirJavaFormat>
            </java>
          </configuration>
        </plugin>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-compiler-plugin</artifactId>
          <version>3.16.0</version>
          <configuration>
            <parameters>true</parameters>
            <showWarnings>true</showWarnings>
            <compilerArgs>
              <arg>-Xlint:all,-path,-serial,-processing,-classfile,-this-escape,-options,-requires-automatic,-requires-transitive-automatic,-incubating</arg>
              <arg>-Werror</arg>
            </compilerArgs>
          </configuration>
        </plugin>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-surefire-plugin</artifactId>
          <version>3.7.0</version>
          <configuration>
            <trimStackTrace>false</trimStackTrace>
            <systemPropertyVariables>
              <spirula.deadline>${spirula.deadline}</spirula.deadline>
              <!-- JUnit would only warn of tests that it cannot run, such as private ones. -->
              <junit.platform.discovery.issue.severity.critical>WARNING</junit.platform.discovery.issue.severity.critical>
            </systemPropertyVariables>
          </configuration>
        </plugin>
      </plugins>
    </pluginManagement>
    <plugins>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-resources-plugin</artifactId>
        <executions>
          <execution>
            <id>license</id>
            <phase>process-resources</phase>
            <goals><goal>copy-resources</goal></goals>
            <configuration>
              <outputDirectory>${project.build.outputDirectory}/META-INF</outputDirectory>
              <resources>
                <resource>
                  <directory>${maven.multiModuleProjectDirectory}</directory>
                  <includes><include>LICENSE</include><include>NOTICE</include></includes>
                </resource>
              </resources>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <groupId>org.codehaus.mojo</groupId>
        <artifactId>exec-maven-plugin</artifactId>
        <executions>
          <execution>
            <!-- exec:exec@classpath writes the class path for scripts, such as the simulator's. -->
            <id>classpath</id>
            <configuration>
              <executable>echo</executable>
              <classpathScope>test</classpathScope>
              <arguments><classpath/></arguments>
              <outputFile>${project.build.directory}/test.classpath</outputFile>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-enforcer-plugin</artifactId>
        <version>3.8.0</version>
        <executions>
          <execution>
            <id>build-environment</id>
            <goals><goal>enforce</goal></goals>
            <configuration>
              <rules>
                <requireJavaVersion><version>[25,)</version><message>The build needs JDK 25. Run ./mvnw, which finds or installs it.</message></requireJavaVersion>
                <requireMavenVersion><version>[3.10,)</version><message>The build needs Maven 3.10. Run ./mvnw, which finds or installs it.</message></requireMavenVersion>
              </rules>
            </configuration>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>

  <profiles>
    <profile>
      <!-- ./run-tests saves the time of these modules unless it builds a release. -->
      <id>shaded</id>
      <activation><property><name>!spirula.unshaded</name></property></activation>
      <modules><module>tools/shaded</module></modules>
    </profile>
    <profile>
      <id>linux</id>
      <activation><os><name>linux</name></os></activation>
      <properties><test.jvm.linux>-XX:+UseTransparentHugePages -Xlog:pagesize=off</test.jvm.linux></properties>
    </profile>
    <profile>
      <id>has-tests</id>
      <activation><file><exists>src/test/java</exists></file></activation>
      <dependencies>
        <dependency><groupId>io.spirula</groupId><artifactId>spirula-test-support</artifactId><version>${project.version}</version><scope>test</scope></dependency>
      </dependencies>
    </profile>
    <profile>
      <!-- A test that -Dtest names runs whatever its tier is. -->
      <id>named-tests</id>
      <activation><property><name>test</name></property></activation>
      <properties>
        <groups>any() | none()</groups>
        <surefire.failIfNoSpecifiedTests>false</surefire.failIfNoSpecifiedTests>
      </properties>
    </profile>
    <profile>
      <!-- './run-tests CLASS' marks the modules whose tests it needs. The others do not compile theirs. -->
      <id>unselected</id>
      <activation><property><name>spirula.selected</name></property><file><missing>target/selected</missing></file></activation>
      <properties><maven.test.skip>true</maven.test.skip></properties>
    </profile>
    <profile>
      <!-- Runs the system tests in place of all others. Only it/system has such tests. -->
      <id>system</id>
      <properties><skipTests>true</skipTests></properties>
    </profile>
    <profile>
      <!-- The compiler plugins of .ci/analyze. -->
      <id>analyzers</id>
      <dependencies>
        <dependency><groupId>com.google.errorprone</groupId><artifactId>error_prone_core</artifactId><version>${errorprone.version}</version></dependency>
        <dependency><groupId>com.uber.nullaway</groupId><artifactId>nullaway</artifactId><version>${nullaway.version}</version></dependency>
      </dependencies>
    </profile>
    <profile>
      <!-- The build of ./quickstart and ./release: only the code that runs. -->
      <id>quick</id>
      <properties>
        <maven.test.skip>true</maven.test.skip>
      </properties>
      <build>
        <!-- Both scripts delete their last build, which must not cost the tests their classes. -->
        <directory>${project.basedir}/target/quick</directory>
      </build>
    </profile>
    <profile>
      <!-- Measures which code the tests run: ./run-tests -Dcoverage. The module it/system writes the report. -->
      <id>coverage</id>
      <activation><property><name>coverage</name></property></activation>
      <build>
        <plugins>
          <plugin>
            <groupId>org.jacoco</groupId>
            <artifactId>jacoco-maven-plugin</artifactId>
            <version>${jacoco.version}</version>
            <executions>
              <execution>
                <goals><goal>prepare-agent</goal></goals>
                <configuration>
                  <propertyName>coverage.agent</propertyName>
                  <includes><include>io.spirula.*</include></includes>
                </configuration>
              </execution>
            </executions>
          </plugin>
        </plugins>
      </build>
    </profile>
    <profile>
      <!-- JMH: mvn -Pbench -pl crush test-compile exec:exec -->
      <id>bench</id>
      <dependencies>
        <dependency><groupId>org.openjdk.jmh</groupId><artifactId>jmh-core</artifactId><scope>test</scope></dependency>
        <dependency><groupId>org.openjdk.jmh</groupId><artifactId>jmh-generator-annprocess</artifactId><scope>test</scope></dependency>
      </dependencies>
      <build>
        <plugins>
          <plugin>
            <groupId>org.apache.maven.plugins</groupId>
            <artifactId>maven-compiler-plugin</artifactId>
            <executions>
              <execution>
                <id>bench</id>
                <phase>test-compile</phase>
                <goals><goal>testCompile</goal></goals>
                <configuration>
                  <compileSourceRoots><compileSourceRoot>${project.basedir}/src/bench/java</compileSourceRoot></compileSourceRoots>
                  <annotationProcessorPaths combine.self="override">
                    <path><groupId>org.openjdk.jmh</groupId><artifactId>jmh-generator-annprocess</artifactId><version>${jmh.version}</version></path>
                  </annotationProcessorPaths>
                  <compilerArgs combine.self="override"/>
                </configuration>
              </execution>
            </executions>
          </plugin>
          <plugin>
            <groupId>org.codehaus.mojo</groupId>
            <artifactId>exec-maven-plugin</artifactId>
            <configuration>
              <executable>${java.home}/bin/java</executable>
              <classpathScope>test</classpathScope>
              <arguments>
                <argument>-classpath</argument>
                <classpath/>
                <argument>org.openjdk.jmh.Main</argument>
              </arguments>
            </configuration>
          </plugin>
        </plugins>
      </build>
    </profile>
  </profiles>
</project>
