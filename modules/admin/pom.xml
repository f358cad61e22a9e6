<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.covey</groupId>
    <artifactId>covey</artifactId>
    <version>0.2.0</version>
    <relativePath>../../pom.xml</relativePath>
  </parent>
  <artifactId>covey-admin</artifactId>
  <name>Covey :: admin</name>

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
      <artifactId>covey-config</artifactId>
    </dependency>
    <dependency>
      <groupId>io.covey</groupId>
      <artifactId>covey-access</artifactId>
    </dependency>
    <dependency>
      <groupId>io.covey</groupId>
      <artifactId>covey-auth</artifactId>
    </dependency>
    <dependency>
      <groupId>io.covey</groupId>
      <artifactId>covey-broker</artifactId>
    </dependency>
    <dependency>
      <groupId>io.vertx</groupId>
      <artifactId>vertx-core</artifactId>
    </dependency>
    <dependency>
      <groupId>org.slf4j</groupId>
      <artifactId>slf4j-api</artifactId>
    </dependency>
    <dependency>
      <groupId>com.fasterxml.jackson.core</groupId>
      <artifactId>jackson-core</artifactId>
    </dependency>
    <dependency>
      <groupId>com.fasterxml.jackson.dataformat</groupId>
      <artifactId>jackson-dataformat-csv</artifactId>
    </dependency>
  </dependencies>

</project>
