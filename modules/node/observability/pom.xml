<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.covey</groupId>
    <artifactId>covey</artifactId>
    <version>0.6.0</version>
    <relativePath>../../../pom.xml</relativePath>
  </parent>
  <artifactId>covey-observability</artifactId>
  <name>Covey :: observability</name>

  <dependencies>
    <dependency>
      <groupId>io.covey</groupId>
      <artifactId>covey-security</artifactId>
    </dependency>
    <dependency>
      <groupId>io.covey</groupId>
      <artifactId>covey-broker</artifactId>
    </dependency>
    <dependency>
      <groupId>io.covey</groupId>
      <artifactId>covey-bucket</artifactId>
    </dependency>
    <dependency>
      <groupId>io.covey</groupId>
      <artifactId>covey-routing</artifactId>
    </dependency>
    <dependency>
      <groupId>io.covey</groupId>
      <artifactId>covey-connection</artifactId>
    </dependency>
    <dependency>
      <groupId>io.covey</groupId>
      <artifactId>covey-storage</artifactId>
    </dependency>
    <dependency>
      <groupId>io.covey</groupId>
      <artifactId>covey-protocol</artifactId>
    </dependency>
    <dependency>
      <groupId>io.vertx</groupId>
      <artifactId>vertx-core</artifactId>
    </dependency>
    <dependency>
      <groupId>io.vertx</groupId>
      <artifactId>vertx-web</artifactId>
    </dependency>
    <dependency>
      <groupId>io.micrometer</groupId>
      <artifactId>micrometer-core</artifactId>
    </dependency>
    <dependency>
      <groupId>io.micrometer</groupId>
      <artifactId>micrometer-registry-prometheus</artifactId>
    </dependency>
    <dependency>
      <groupId>io.prometheus</groupId>
      <artifactId>prometheus-metrics-model</artifactId>
    </dependency>
    <dependency>
      <groupId>org.slf4j</groupId>
      <artifactId>slf4j-api</artifactId>
    </dependency>
  </dependencies>

  <build>
    <plugins>
      <plugin>
        <!-- For Build.java: the commit, where there is git and the sources have a history. -->
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-antrun-plugin</artifactId>
        <executions>
          <execution>
            <goals>
              <goal>run</goal>
            </goals>
            <phase>process-resources</phase>
            <configuration>
              <target xmlns:if="ant:if">
                <available file="${project.basedir}/../../../.git" property="history" />
                <exec if:set="history" executable="git" dir="${project.basedir}" output="${project.build.outputDirectory}/io/covey/observability/commit" failifexecutionfails="false" discardError="true">
                  <arg line="describe --always --dirty=-changed --abbrev=12 --exclude=*" />
                </exec>
              </target>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-jar-plugin</artifactId>
        <configuration>
          <archive>
            <manifest>
              <!-- Build.java reads the version from there. -->
              <addDefaultImplementationEntries>true</addDefaultImplementationEntries>
            </manifest>
          </archive>
        </configuration>
      </plugin>
    </plugins>
  </build>
</project>
