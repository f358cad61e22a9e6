<configuration>
  <conversionRule conversionWord="sanitized" class="io.covey.server.LogSanitizer" />
  <!-- Standard output is reserved for the "covey ready" line and the output of the option print-config. -->
  <appender name="STDERR" class="ch.qos.logback.core.ConsoleAppender">
    <target>System.err</target>
    <encoder>
      <pattern>%d{yyyy-MM-dd'T'HH:mm:ss.SSSXXX} %-5level %logger{24} - %sanitized%n</pattern>
    </encoder>
  </appender>
  <!-- Lowers expected library stack traces during membership changes to DEBUG. -->
  <turboFilter class="io.covey.server.ExpectedFailures" />
  <logger name="com.hazelcast" level="WARN" />
  <!-- A member that leaves is reported by Covey; Hazelcast adds a stack trace for each closed socket. -->
  <logger name="com.hazelcast.internal.server.tcp" level="ERROR" />
  <!-- A node that resumes after a pause sends stale responses, and Hazelcast warns about each. -->
  <logger name="com.hazelcast.spi.impl.operationservice.impl.InboundResponseHandler" level="ERROR" />
  <logger name="io.vertx" level="WARN" />
  <!-- Vert.x logs a stack trace for each attempt to reach a member that has left. -->
  <logger name="io.vertx.core.eventbus.impl.clustered" level="ERROR" />
  <!-- Vert.x logs an ERROR for each management connection that the peer resets. -->
  <logger name="io.vertx.core.net.impl.ConnectionBase" level="OFF" />
  <logger name="io.netty" level="WARN" />
  <!-- The driver of MariaDB logs each packet and each server error, which may contain passwords. -->
  <logger name="org.mariadb" level="OFF" />
  <!-- Covey reports database failures itself; HikariCP adds a stack trace for each broken connection. -->
  <logger name="com.zaxxer.hikari" level="OFF" />
  <!-- A sink reports Kafka's errors itself; each producer would add a line for every attempt to connect. -->
  <logger name="org.apache.kafka" level="OFF" />
  <root level="${COVEY_LOG_LEVEL:-INFO}">
    <appender-ref ref="STDERR" />
  </root>
</configuration>
