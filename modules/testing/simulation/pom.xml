<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.covey</groupId>
    <artifactId>covey</artifactId>
    <version>0.6.0</version>
    <relativePath>../../../pom.xml</relativePath>
  </parent>
  <!-- Separate from the testkit, because Maven builds the modules that depend on it only after its tests. -->
  <artifactId>covey-simulation</artifactId>
  <name>Covey :: simulation</name>

  <dependencies>
    <dependency>
      <groupId>io.covey</groupId>
      <artifactId>covey-testkit</artifactId>
      <scope>test</scope>
    </dependency>
  </dependencies>

  <profiles>
    <profile>
      <!-- The seeds use virtual time, so they can run on the CPU time that the integration tests leave idle. -->
      <id>full</id>
      <activation>
        <property>
          <name>suite</name>
        </property>
      </activation>
      <properties>
        <!-- The seeds run long enough for the optimising compiler to save more CPU time than it takes. -->
        <test.jvm.args>-XX:+UseSerialGC ${thread.priorities}</test.jvm.args>
        <!-- Nice level 19. The last option hides the warning that only root can raise priorities. -->
        <thread.priorities>-XX:ThreadPriorityPolicy=1 -XX:JavaPriority5_To_OSPriority=19 -XX:CompilerThreadPriority=19 -XX:VMThreadPriority=19 -XX:-PrintWarnings</thread.priorities>
      </properties>
      <dependencies>
        <dependency>
          <!-- This only orders the parallel build: an earlier start would take one of its two threads from other modules. -->
          <groupId>io.covey</groupId>
          <artifactId>covey-embedded</artifactId>
          <version>${project.version}</version>
          <type>pom</type>
          <scope>test</scope>
          <exclusions>
            <exclusion>
              <groupId>*</groupId>
              <artifactId>*</artifactId>
            </exclusion>
          </exclusions>
        </dependency>
      </dependencies>
    </profile>
    <profile>
      <!-- A few seeds do not repay the optimising compiler. -->
      <id>suite-gate</id>
      <activation>
        <property>
          <name>suite</name>
          <value>gate</value>
        </property>
      </activation>
      <properties>
        <test.jvm.args>-XX:TieredStopAtLevel=1 -XX:+UseSerialGC ${thread.priorities}</test.jvm.args>
      </properties>
    </profile>
    <profile>
      <!-- The search for new seeds runs for a fixed time, so at a low priority it would cover few. -->
      <id>suite-search</id>
      <activation>
        <property>
          <name>suite</name>
          <value>search</value>
        </property>
      </activation>
      <properties>
        <thread.priorities />
      </properties>
    </profile>
  </profiles>
</project>
