<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.covey</groupId>
    <artifactId>covey</artifactId>
    <version>0.6.0</version>
    <relativePath>../../../pom.xml</relativePath>
  </parent>
  <artifactId>covey-cli</artifactId>
  <name>Covey :: cli</name>

  <dependencies>
    <dependency>
      <groupId>io.covey</groupId>
      <artifactId>covey-security</artifactId>
    </dependency>
    <dependency>
      <groupId>io.covey</groupId>
      <artifactId>covey-api</artifactId>
    </dependency>
    <dependency>
      <groupId>io.covey</groupId>
      <artifactId>covey-config</artifactId>
    </dependency>
    <dependency>
      <groupId>io.covey</groupId>
      <artifactId>covey-observability</artifactId>
    </dependency>
    <dependency>
      <groupId>io.covey</groupId>
      <artifactId>covey-protocol</artifactId>
    </dependency>
    <dependency>
      <groupId>io.covey</groupId>
      <artifactId>covey-rules</artifactId>
    </dependency>
    <dependency>
      <groupId>io.covey</groupId>
      <artifactId>covey-plugin-host</artifactId>
    </dependency>
    <dependency>
      <groupId>io.covey</groupId>
      <artifactId>covey-server</artifactId>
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
      <groupId>io.covey</groupId>
      <artifactId>covey-wire</artifactId>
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
      <!-- For the libraries of plugins. Only the Log4j API comes with it, not log4j-core. -->
      <groupId>org.apache.logging.log4j</groupId>
      <artifactId>log4j-to-slf4j</artifactId>
      <scope>runtime</scope>
    </dependency>
    <dependency>
      <groupId>org.snakeyaml</groupId>
      <artifactId>snakeyaml-engine</artifactId>
    </dependency>
    <dependency>
      <groupId>info.picocli</groupId>
      <artifactId>picocli</artifactId>
    </dependency>
    <dependency>
      <groupId>com.tngtech.archunit</groupId>
      <artifactId>archunit-junit5</artifactId>
      <scope>test</scope>
    </dependency>
  </dependencies>

  <build>
    <plugins>
      <plugin>
        <!-- After a dependency upgrade, the old version would otherwise stay on the class path. -->
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-clean-plugin</artifactId>
        <executions>
          <execution>
            <id>stale-jars</id>
            <goals>
              <goal>clean</goal>
            </goals>
            <phase>prepare-package</phase>
            <configuration>
              <excludeDefaultDirectories>true</excludeDefaultDirectories>
              <filesets>
                <fileset>
                  <directory>${project.build.directory}/dist/lib</directory>
                  <includes>
                    <include>*.jar</include>
                  </includes>
                </fileset>
              </filesets>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <!-- The launcher and the image's configuration, beside the jars. -->
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-resources-plugin</artifactId>
        <executions>
          <execution>
            <id>launcher</id>
            <goals>
              <goal>copy-resources</goal>
            </goals>
            <phase>package</phase>
            <configuration>
              <outputDirectory>${project.build.directory}/dist</outputDirectory>
              <resources>
                <resource>
                  <directory>src/main/dist</directory>
                </resource>
              </resources>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <!-- The distribution: every jar in one directory, for scripts/covey and the container image. -->
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-dependency-plugin</artifactId>
        <executions>
          <execution>
            <id>distribution</id>
            <goals>
              <goal>copy-dependencies</goal>
            </goals>
            <phase>package</phase>
            <configuration>
              <includeScope>runtime</includeScope>
              <excludeArtifactIds>rocksdbjni,zstd-jni</excludeArtifactIds>
              <outputDirectory>${project.build.directory}/dist/lib</outputDirectory>
            </configuration>
          </execution>
          <execution>
            <id>own-jar</id>
            <goals>
              <goal>copy</goal>
            </goals>
            <phase>package</phase>
            <configuration>
              <artifactItems>
                <artifactItem>
                  <groupId>${project.groupId}</groupId>
                  <artifactId>${project.artifactId}</artifactId>
                  <version>${project.version}</version>
                </artifactItem>
              </artifactItems>
              <outputDirectory>${project.build.directory}/dist/lib</outputDirectory>
              <overWriteSnapshots>true</overWriteSnapshots>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <!--
          RocksDB's jar has 92 MB of native libraries for 15 platforms. Keep four, in separate jars, so that an image has only its own.
          The jars are rebuilt only if they are missing from target/rocksdb-jars.
        -->
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-antrun-plugin</artifactId>
        <executions>
          <execution>
            <id>rocksdb</id>
            <goals>
              <goal>run</goal>
            </goals>
            <phase>package</phase>
            <configuration>
              <target>
                <property name="jars" location="${project.build.directory}/rocksdb-jars" />
                <zip destfile="${jars}/rocksdbjni-${rocksdb.version}.jar" filesonly="true">
                  <zipfileset src="${org.rocksdb:rocksdbjni:jar}" includes="META-INF/** org/**" />
                </zip>
                <zip destfile="${jars}/rocksdbjni-${rocksdb.version}-linux-x86_64.jar" filesonly="true">
                  <zipfileset src="${org.rocksdb:rocksdbjni:jar}" includes="*-linux64.so" />
                </zip>
                <zip destfile="${jars}/rocksdbjni-${rocksdb.version}-linux-aarch_64.jar" filesonly="true">
                  <zipfileset src="${org.rocksdb:rocksdbjni:jar}" includes="*-linux-aarch64.so" />
                </zip>
                <zip destfile="${jars}/rocksdbjni-${rocksdb.version}-osx-all.jar" filesonly="true">
                  <zipfileset src="${org.rocksdb:rocksdbjni:jar}" includes="*-osx-*.jnilib" />
                </zip>
                <copy todir="${project.build.directory}/dist/lib" preservelastmodified="true">
                  <fileset dir="${jars}" includes="rocksdbjni-${rocksdb.version}*.jar" />
                </copy>
              </target>
            </configuration>
          </execution>
          <execution>
            <!-- zstd-jni has 18 native libraries. Those that the image omits get their own jar. -->
            <id>zstd</id>
            <goals>
              <goal>run</goal>
            </goals>
            <phase>package</phase>
            <configuration>
              <target>
                <basename file="${com.github.luben:zstd-jni:jar}" property="zstd" suffix=".jar" />
                <zip destfile="${project.build.directory}/dist/lib/${zstd}.jar" filesonly="true">
                  <zipfileset src="${com.github.luben:zstd-jni:jar}" includes="META-INF/** **/*.class linux/amd64/* linux/aarch64/*" />
                </zip>
                <zip destfile="${project.build.directory}/dist/lib/${zstd}-other-platforms.jar" filesonly="true">
                  <zipfileset src="${com.github.luben:zstd-jni:jar}" excludes="META-INF/** **/*.class linux/amd64/* linux/aarch64/*" />
                </zip>
              </target>
            </configuration>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>

  <profiles>
    <profile>
      <!-- scripts/release: the list of all components of the distribution, target/bom.json. -->
      <id>release</id>
      <build>
        <plugins>
          <plugin>
            <groupId>org.cyclonedx</groupId>
            <artifactId>cyclonedx-maven-plugin</artifactId>
            <executions>
              <execution>
                <goals>
                  <goal>makeBom</goal>
                </goals>
                <phase>package</phase>
                <configuration>
                  <projectType>application</projectType>
                  <outputFormat>json</outputFormat>
                  <includeProvidedScope>false</includeProvidedScope>
                  <includeBomSerialNumber>false</includeBomSerialNumber>
                  <skipNotDeployed>false</skipNotDeployed>
                </configuration>
              </execution>
            </executions>
          </plugin>
        </plugins>
      </build>
    </profile>
  </profiles>
</project>
