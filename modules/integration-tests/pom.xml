<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.covey</groupId>
    <artifactId>covey</artifactId>
    <version>0.1.0</version>
    <relativePath>../../pom.xml</relativePath>
  </parent>
  <artifactId>covey-integration-tests</artifactId>
  <name>Covey :: integration-tests</name>

  <dependencies>
    <!-- Only for the order of the build: the tests run the distribution as processes. -->
    <dependency>
      <groupId>io.covey</groupId>
      <artifactId>covey-server</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>org.eclipse.paho</groupId>
      <artifactId>org.eclipse.paho.client.mqttv3</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>org.eclipse.paho</groupId>
      <artifactId>org.eclipse.paho.mqttv5.client</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>info.picocli</groupId>
      <artifactId>picocli</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>com.hivemq</groupId>
      <artifactId>hivemq-mqtt-client</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>org.seleniumhq.selenium</groupId>
      <artifactId>selenium-chrome-driver</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>org.testcontainers</groupId>
      <artifactId>testcontainers</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>io.covey</groupId>
      <artifactId>covey-testkit</artifactId>
      <scope>test</scope>
    </dependency>
  </dependencies>

  <build>
    <plugins>
      <plugin>
        <!-- So that scripts/chaos runs without Maven. -->
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-dependency-plugin</artifactId>
        <executions>
          <execution>
            <id>libraries-of-the-tests</id>
            <goals>
              <goal>copy-dependencies</goal>
            </goals>
            <phase>process-test-classes</phase>
            <configuration>
              <includeScope>test</includeScope>
              <includeArtifactIds>assertj-core,byte-buddy,jspecify,picocli</includeArtifactIds>
              <outputDirectory>${project.build.directory}/chaos-lib</outputDirectory>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-surefire-plugin</artifactId>
        <configuration>
          <environmentVariables>
            <!-- Its helper container would have to come from a registry; the tests remove what they make. -->
            <TESTCONTAINERS_RYUK_DISABLED>true</TESTCONTAINERS_RYUK_DISABLED>
            <!-- Else it looks for the host by starting a container of another image. -->
            <TESTCONTAINERS_HOST_OVERRIDE>localhost</TESTCONTAINERS_HOST_OVERRIDE>
            <!-- The browser and its driver are installed: Selenium neither downloads nor reports anything. -->
            <SE_OFFLINE>true</SE_OFFLINE>
            <SE_AVOID_STATS>true</SE_AVOID_STATS>
          </environmentVariables>
          <statelessTestsetReporter implementation="org.apache.maven.plugin.surefire.extensions.junit5.JUnit5Xml30StatelessReporter">
            <usePhrasedTestCaseMethodName>true</usePhrasedTestCaseMethodName>
          </statelessTestsetReporter>
          <systemPropertyVariables>
            <covey.root>${maven.multiModuleProjectDirectory}</covey.root>
            <covey.dist>${project.basedir}/../server/target/dist/lib</covey.dist>
            <covey.work>${project.build.directory}/nodes</covey.work>
          </systemPropertyVariables>
          <!-- The long ones begin. -->
          <runOrder>alphabetical</runOrder>
        </configuration>
        <executions>
          <execution>
            <!-- What mostly waits: two classes at a time. -->
            <id>default-test</id>
            <configuration>
              <groups>beside-others</groups>
              <forkCount>2</forkCount>
            </configuration>
          </execution>
          <execution>
            <!-- What measures has the machine for itself. -->
            <id>alone</id>
            <goals>
              <goal>test</goal>
            </goals>
            <configuration>
              <excludedGroups>beside-others</excludedGroups>
            </configuration>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>
</project>
