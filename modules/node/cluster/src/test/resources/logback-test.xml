<configuration>
  <appender name="console" class="ch.qos.logback.core.ConsoleAppender">
    <encoder>
      <pattern>%d{HH:mm:ss.SSS} %-5level [%thread] %logger{0} %msg%n</pattern>
    </encoder>
  </appender>
  <logger name="com.hazelcast" level="${hazelcast.log:-ERROR}" />
  <root level="${covey.log:-WARN}">
    <appender-ref ref="console" />
  </root>
</configuration>
