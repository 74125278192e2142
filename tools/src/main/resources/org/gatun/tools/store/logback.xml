<!-- The log of the engine in "gatun dev", in the format of LineLog. -->
<configuration>
  <appender name="stderr" class="ch.qos.logback.core.ConsoleAppender">
    <target>System.err</target>
    <encoder><pattern>%d{"yyyy-MM-dd'T'HH:mm:ss.SSSX",UTC} %level engine: %msg%n</pattern></encoder>
  </appender>
  <root level="WARN"><appender-ref ref="stderr"/></root>
</configuration>
