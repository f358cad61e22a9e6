<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.covey</groupId>
    <artifactId>covey</artifactId>
    <version>0.6.0</version>
    <relativePath>../../../pom.xml</relativePath>
  </parent>
  <artifactId>covey-cluster</artifactId>
  <name>Covey :: cluster</name>

  <properties>
    <!-- Only the optimising compiler has SHA-256 intrinsics, which make a member's key derivation four times as fast. The thresholds limit it to the hottest code. -->
    <test.jvm.args>-XX:Tier4InvocationThreshold=200000 -XX:Tier4MinInvocationThreshold=20000 -XX:Tier4CompileThreshold=600000 -XX:Tier4BackEdgeThreshold=1000000</test.jvm.args>
  </properties>

  <dependencies>
    <dependency>
      <groupId>io.covey</groupId>
      <artifactId>covey-protocol</artifactId>
    </dependency>
    <dependency>
      <groupId>io.covey</groupId>
      <artifactId>covey-bucket</artifactId>
    </dependency>
    <dependency>
      <groupId>io.covey</groupId>
      <artifactId>covey-broker</artifactId>
    </dependency>
    <dependency>
      <groupId>io.covey</groupId>
      <artifactId>covey-storage</artifactId>
    </dependency>
    <dependency>
      <groupId>io.covey</groupId>
      <artifactId>covey-net</artifactId>
    </dependency>
    <dependency>
      <groupId>io.vertx</groupId>
      <artifactId>vertx-core</artifactId>
    </dependency>
    <dependency>
      <groupId>io.vertx</groupId>
      <artifactId>vertx-hazelcast</artifactId>
    </dependency>
    <dependency>
      <groupId>com.hazelcast</groupId>
      <artifactId>hazelcast</artifactId>
    </dependency>
    <dependency>
      <groupId>org.slf4j</groupId>
      <artifactId>slf4j-api</artifactId>
    </dependency>
    <dependency>
      <groupId>ch.qos.logback</groupId>
      <artifactId>logback-classic</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>org.awaitility</groupId>
      <artifactId>awaitility</artifactId>
      <scope>test</scope>
    </dependency>
  </dependencies>

  <build>
    <plugins>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-surefire-plugin</artifactId>
        <configuration>
          <!-- These tests mostly wait for members, so they can use more JVMs than there are cores. -->
          <forkCount>${cluster.forks}</forkCount>
          <!-- The two longest classes come early in the alphabet, so each gets its own fork. -->
          <runOrder>alphabetical</runOrder>
          <systemPropertyVariables>
            <!-- Hazelcast chooses its clock once per JVM, and some tests use it before a ClusterNode has installed ours. -->
            <com.hazelcast.clock.impl>io.covey.grid.HazelcastClock</com.hazelcast.clock.impl>
          </systemPropertyVariables>
        </configuration>
      </plugin>
    </plugins>
  </build>

  <profiles>
    <profile>
      <!-- A build that skips test compilation does not have to build the testkit. -->
      <id>testkit</id>
      <activation>
        <property>
          <name>!maven.test.skip</name>
        </property>
      </activation>
      <dependencies>
        <dependency>
          <groupId>io.covey</groupId>
          <artifactId>covey-testkit</artifactId>
          <scope>test</scope>
        </dependency>
      </dependencies>
    </profile>
  </profiles>
</project>
