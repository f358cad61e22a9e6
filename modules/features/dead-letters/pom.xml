<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.covey</groupId>
    <artifactId>covey</artifactId>
    <version>0.6.0</version>
    <relativePath>../../../pom.xml</relativePath>
  </parent>
  <artifactId>covey-dead-letters</artifactId>
  <name>Covey :: dead-letters</name>

  <dependencies>
    <dependency>
      <groupId>io.covey</groupId>
      <artifactId>covey-broker</artifactId>
    </dependency>
    <dependency>
      <groupId>org.slf4j</groupId>
      <artifactId>slf4j-api</artifactId>
    </dependency>
  </dependencies>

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
        <dependency>
          <groupId>io.covey</groupId>
          <artifactId>covey-storage</artifactId>
          <scope>test</scope>
        </dependency>
        <dependency>
          <groupId>io.covey</groupId>
          <artifactId>covey-observability</artifactId>
          <scope>test</scope>
        </dependency>
      </dependencies>
    </profile>
  </profiles>
</project>
