<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.spirula</groupId>
    <artifactId>spirula</artifactId>
    <version>0.2.0</version>
    <relativePath>../../pom.xml</relativePath>
  </parent>
  <artifactId>spirula-common-core</artifactId>
  <name>Spirula common core</name>
  <description>What clients and daemons share: encoding, maps, messages, messenger, authentication, configuration.</description>

  <properties>
    <module.name>io.spirula.common</module.name>
    <javadoc.sources>
      common/encoding/{Bytes,Codec,Decoder,Encoder} common/env/{Clock,Reactor} common/event/ObjectEvent
      common/maps/pool/{PoolSnap,SnapContext} common/msgr/netty/NettyReactor
      common/pg/{ListSnapsResponse,ListWatchersResponse,LockInfo,LockType,NotifyReplies}
      common/types/{EVersion,EntityAddr,EntityId,EntityType,Errno,PgId,Uuid}
    </javadoc.sources>
    <!-- The other modules wait for these tests, so a second core is free. -->
    <forkCount>2</forkCount>
    <maven.compiler.release>21</maven.compiler.release>
  </properties>

  <dependencies>
    <dependency><groupId>io.spirula</groupId><artifactId>spirula-crush</artifactId></dependency>
    <dependency><groupId>io.netty</groupId><artifactId>netty-buffer</artifactId></dependency>
    <dependency><groupId>io.netty</groupId><artifactId>netty-transport</artifactId></dependency>
    <dependency><groupId>io.netty</groupId><artifactId>netty-transport-classes-epoll</artifactId></dependency>
    <dependency><groupId>io.netty</groupId><artifactId>netty-transport-native-epoll</artifactId><classifier>linux-x86_64</classifier><scope>runtime</scope></dependency>
    <dependency><groupId>io.netty</groupId><artifactId>netty-transport-native-epoll</artifactId><classifier>linux-aarch_64</classifier><scope>runtime</scope></dependency>
    <dependency><groupId>org.slf4j</groupId><artifactId>slf4j-api</artifactId></dependency>
    <dependency><groupId>com.fasterxml.jackson.core</groupId><artifactId>jackson-databind</artifactId><scope>test</scope></dependency>
  </dependencies>

  <build>
    <plugins>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-jar-plugin</artifactId>
        <executions>
          <!-- The reactor and the maps that the tests of the monitor and of the manager share. -->
          <execution>
            <goals><goal>test-jar</goal></goals>
            <configuration>
              <includes><include>**/ManualReactor*.class</include><include>**/Racks*.class</include></includes>
              <!-- Maven resolves test dependencies even if it compiles no tests. The jar is empty then. -->
              <skip>false</skip>
            </configuration>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>
</project>
