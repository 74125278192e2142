<configuration>
  <appender name="STDOUT" class="ch.qos.logback.core.ConsoleAppender">
    <encoder><pattern>%d{HH:mm:ss.SSS} %-5level %logger %msg%n</pattern></encoder>
  </appender>
  <logger name="org.gatun.engine.KNET" level="OFF"/>
  <root level="${gatun.test.log:-OFF}"><appender-ref ref="STDOUT"/></root>
</configuration>
