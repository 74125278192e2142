<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent><groupId>org.gatun</groupId><artifactId>gatun</artifactId><version>1.0.0-SNAPSHOT</version></parent>
  <artifactId>gatun-sim</artifactId>
  <name>gatun-sim</name>
  <description>The deterministic cluster simulator and the checker for extended virtual synchrony</description>
  <properties>
    <!-- Simulations run long enough to gain from C2, but with its defaults it takes half of their CPU time. So it compiles
         later and inlines less. The sequencer's assertion keeps each producer thread forever, and with it the result of a
         seed. It checks nothing in a simulation, which has only one thread. -->
    <tests.vm>
      -XX:Tier4InvocationThreshold=30000 -XX:Tier4MinInvocationThreshold=4000 -XX:Tier4CompileThreshold=80000
      -XX:Tier4BackEdgeThreshold=300000 -XX:FreqInlineSize=70 -XX:InlineSmallCode=700 -XX:LoopUnrollLimit=0
      -XX:+UseParallelGC -da:com.lmax.disruptor.SingleProducerSequencer
    </tests.vm>
  </properties>
  <dependencies>
    <dependency><groupId>org.gatun</groupId><artifactId>gatun-engine</artifactId><version>${project.version}</version></dependency>
    <!-- The test kit needs none of the optional dependencies. -->
    <dependency><groupId>ch.qos.logback</groupId><artifactId>logback-classic</artifactId><optional>true</optional></dependency>
    <dependency><groupId>info.picocli</groupId><artifactId>picocli</artifactId><optional>true</optional></dependency>
    <!-- The daemon's implementation of the handshake, which is also the faster one. -->
    <dependency><groupId>org.bouncycastle</groupId><artifactId>bcprov-jdk18on</artifactId><scope>runtime</scope><optional>true</optional></dependency>
    <dependency><groupId>org.hdrhistogram</groupId><artifactId>HdrHistogram</artifactId><optional>true</optional></dependency>
    <dependency><groupId>com.code-intelligence</groupId><artifactId>jazzer-junit</artifactId></dependency>
    <dependency><groupId>org.junit.jupiter</groupId><artifactId>junit-jupiter</artifactId></dependency>
    <dependency><groupId>org.junit.platform</groupId><artifactId>junit-platform-launcher</artifactId><scope>test</scope></dependency>
  </dependencies>
  <build>
    <plugins>
      <plugin>
        <artifactId>maven-dependency-plugin</artifactId>
        <!-- For "bin/gatun sim". -->
        <executions><execution><phase>compile</phase><goals><goal>build-classpath</goal></goals>
          <configuration><includeScope>runtime</includeScope><outputFile>${project.build.directory}/runtime.classpath</outputFile></configuration></execution></executions>
      </plugin>
      <plugin>
        <artifactId>maven-surefire-plugin</artifactId>
        <!-- The long tests use all CPUs themselves. -->
        <configuration><forkCount>1</forkCount></configuration>
      </plugin>
    </plugins>
  </build>
  <profiles>
    <profile>
      <!-- The engine's test classes, which do not exist when tests are not compiled. -->
      <id>tests</id>
      <activation><property><name>!maven.test.skip</name></property></activation>
      <dependencies>
        <dependency><groupId>org.gatun</groupId><artifactId>gatun-engine</artifactId><version>${project.version}</version><type>test-jar</type><scope>test</scope></dependency>
      </dependencies>
    </profile>
  </profiles>
</project>
