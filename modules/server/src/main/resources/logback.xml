<configuration>
  <conversionRule conversionWord="sanitized" class="io.covey.server.LogSanitizer" />
  <!-- Standard output carries only the line that tells when the node is ready, and before it the configuration where it is asked for. -->
  <appender name="STDERR" class="ch.qos.logback.core.ConsoleAppender">
    <target>System.err</target>
    <encoder>
      <pattern>%d{yyyy-MM-dd'T'HH:mm:ss.SSSXXX} %-5level %logger{24} - %sanitized%n</pattern>
    </encoder>
  </appender>
  <!-- Stack traces of libraries about what is expected while members come and go: at DEBUG only. -->
  <turboFilter class="io.covey.server.ExpectedFailures" />
  <logger name="com.hazelcast" level="WARN" />
  <!-- A member that leaves is reported by Covey; Hazelcast adds a stack trace for each closed socket. -->
  <logger name="com.hazelcast.internal.server.tcp" level="ERROR" />
  <!-- A node that was frozen answers, when it goes on, what the others have long done without it: a line for each. -->
  <logger name="com.hazelcast.spi.impl.operationservice.impl.InboundResponseHandler" level="ERROR" />
  <logger name="io.vertx" level="WARN" />
  <!-- The same for Vert.x: it warns with a stack trace of each try to reach a member that has left. -->
  <logger name="io.vertx.core.eventbus.impl.clustered" level="ERROR" />
  <!-- It tells at ERROR of each connection to the management port that the other side resets. -->
  <logger name="io.vertx.core.net.impl.ConnectionBase" level="OFF" />
  <logger name="io.netty" level="WARN" />
  <!-- The driver of MariaDB logs each packet and each server error, which may contain passwords. -->
  <logger name="org.mariadb" level="OFF" />
  <!-- Covey reports database failures itself; HikariCP adds a stack trace for each broken connection. -->
  <logger name="com.zaxxer.hikari" level="OFF" />
  <root level="${COVEY_LOG_LEVEL:-INFO}">
    <appender-ref ref="STDERR" />
  </root>
</configuration>
