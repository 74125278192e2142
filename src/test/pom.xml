<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent><groupId>org.gatun</groupId><artifactId>gatun</artifactId><version>1.0.0-SNAPSHOT</version><relativePath>../../pom.xml</relativePath></parent>
  <artifactId>gatun-system-tests</artifactId>
  <dependencies>
    <dependency><groupId>org.gatun</groupId><artifactId>gatun-tools</artifactId><version>${project.version}</version></dependency>
    <dependency><groupId>org.gatun</groupId><artifactId>gatun-engine</artifactId><version>${project.version}</version></dependency>
    <dependency><groupId>org.gatun</groupId><artifactId>gatun-client</artifactId><version>${project.version}</version></dependency>
    <dependency><groupId>org.gatun</groupId><artifactId>gatun-embedded</artifactId><version>${project.version}</version></dependency>
    <dependency><groupId>org.gatun</groupId><artifactId>gatun-examples</artifactId><version>${project.version}</version></dependency>
    <dependency><groupId>org.gatun</groupId><artifactId>gatun-sim</artifactId><version>${project.version}</version></dependency>
    <dependency><groupId>org.gatun</groupId><artifactId>gatun-testkit</artifactId><version>${project.version}</version><scope>test</scope></dependency>
    <dependency><groupId>org.gatun</groupId><artifactId>gatun-native-bindings</artifactId><version>${project.version}</version></dependency>
    <dependency><groupId>com.tngtech.archunit</groupId><artifactId>archunit</artifactId></dependency>
    <dependency><groupId>info.picocli</groupId><artifactId>picocli</artifactId></dependency>
    <!-- Not in the scope "test", because bench/ runs the kit. -->
    <dependency><groupId>org.awaitility</groupId><artifactId>awaitility</artifactId></dependency>
    <dependency><groupId>org.hdrhistogram</groupId><artifactId>HdrHistogram</artifactId></dependency>
    <dependency><groupId>org.jfree</groupId><artifactId>jfreechart</artifactId><scope>test</scope></dependency>
    <dependency><groupId>org.junit.jupiter</groupId><artifactId>junit-jupiter</artifactId></dependency>
    <dependency><groupId>org.junit.platform</groupId><artifactId>junit-platform-launcher</artifactId><scope>test</scope></dependency>
    <dependency><groupId>net.jqwik</groupId><artifactId>jqwik</artifactId></dependency>
    <!-- For the Javadoc of ReplicaMetrics, which bin/site builds with this class path. -->
    <dependency><groupId>io.micrometer</groupId><artifactId>micrometer-core</artifactId><scope>test</scope></dependency>
  </dependencies>
  <build>
    <testSourceDirectory>${project.basedir}/java</testSourceDirectory>
    <testResources><testResource><directory>${project.basedir}/resources</directory></testResource></testResources>
    <plugins>
      <plugin>
        <artifactId>maven-jar-plugin</artifactId>
        <!-- The comparison in bench/ starts its engines with the same kit. -->
        <executions><execution><id>kit</id><goals><goal>test-jar</goal></goals></execution></executions>
      </plugin>
      <plugin>
        <artifactId>maven-dependency-plugin</artifactId>
        <!-- For bin/build.sh, which runs main classes of the tests. -->
        <executions><execution><id>class-path</id><phase>test-compile</phase><goals><goal>build-classpath</goal></goals>
          <configuration><includeScope>test</includeScope><outputFile>${project.build.directory}/test.classpath</outputFile></configuration></execution></executions>
      </plugin>
      <!-- Test classes run concurrently in one JVM: see resources/junit-platform.properties. -->
      <plugin>
        <artifactId>maven-surefire-plugin</artifactId>
        <!-- Failsafe runs all tests of this module, because most need the image. -->
        <executions><execution><id>default-test</id><phase>none</phase></execution></executions>
      </plugin>
      <plugin>
        <artifactId>maven-failsafe-plugin</artifactId>
        <version>3.5.3</version>
        <executions>
          <!-- These tests wait about half of the time, so three classes run on two CPUs. -->
          <execution>
            <id>waiting</id>
            <goals><goal>integration-test</goal><goal>verify</goal></goals>
            <configuration>
              <groups>(${tests.tags}) &amp; !busy &amp; !latency &amp; !guests</groups>
              <systemPropertyVariables>
                <junit.jupiter.execution.parallel.config.dynamic.factor>1.5</junit.jupiter.execution.parallel.config.dynamic.factor>
              </systemPropertyVariables>
            </configuration>
          </execution>
          <!-- Each of these can keep a CPU busy. More than one class per CPU would make tools and engines time out. -->
          <execution>
            <id>busy</id>
            <goals><goal>integration-test</goal></goals>
            <configuration>
              <groups>(${tests.tags}) &amp; busy &amp; !latency &amp; !guests</groups>
              <reportNameSuffix>busy</reportNameSuffix>
            </configuration>
          </execution>
          <!-- Each of these has the host to itself: it asserts how long something takes, or its guests reset when they are starved. -->
          <execution>
            <id>alone</id>
            <goals><goal>integration-test</goal></goals>
            <configuration>
              <groups>(${tests.tags}) &amp; (latency | guests)</groups>
              <reportNameSuffix>alone</reportNameSuffix>
              <systemPropertyVariables>
                <junit.jupiter.execution.parallel.enabled>false</junit.jupiter.execution.parallel.enabled>
              </systemPropertyVariables>
            </configuration>
          </execution>
        </executions>
        <configuration>
          <includes><include>**/*Test.java</include></includes>
          <useModulePath>false</useModulePath>
          <trimStackTrace>false</trimStackTrace>
          <runOrder>reversealphabetical</runOrder>
          <argLine>-ea -XX:+EnableDynamicAgentLoading --enable-native-access=ALL-UNNAMED ${tests.vm} @{jacoco.agent}</argLine>
          <systemPropertyVariables>
            <gatun.root>${project.basedir}/../..</gatun.root>
            <gatun.tier>${tests.tier}</gatun.tier>
          </systemPropertyVariables>
        </configuration>
      </plugin>
    </plugins>
  </build>
  <profiles>
    <profile>
      <!-- Writes one report for all modules, because many tests are in another module than the code that they cover. -->
      <id>coverage</id>
      <!-- The report has the direct dependencies only. -->
      <dependencies>
        <dependency><groupId>org.gatun</groupId><artifactId>gatun-ipc-shm</artifactId><version>${project.version}</version></dependency>
        <dependency><groupId>org.gatun</groupId><artifactId>gatun-replica</artifactId><version>${project.version}</version></dependency>
        <dependency><groupId>org.gatun</groupId><artifactId>gatun-coordination</artifactId><version>${project.version}</version></dependency>
        <dependency><groupId>org.gatun</groupId><artifactId>gatun-testkit</artifactId><version>${project.version}</version></dependency>
      </dependencies>
      <build>
        <plugins>
          <plugin>
            <groupId>org.jacoco</groupId>
            <artifactId>jacoco-maven-plugin</artifactId>
            <executions>
              <execution>
                <id>report</id>
                <phase>test</phase>
                <goals><goal>report-aggregate</goal></goals>
                <configuration>
                  <title>Gatun</title>
                  <outputDirectory>${project.basedir}/../../target/coverage</outputDirectory>
                  <excludes><exclude>**/generated/**</exclude></excludes>
                </configuration>
              </execution>
            </executions>
          </plugin>
        </plugins>
      </build>
    </profile>
    <profile>
      <!-- JUnit cannot scale the @Timeout of a test, which would end it before a lengthened wait has. -->
      <id>timeout-factor</id>
      <activation><property><name>env.GATUN_TIMEOUT_FACTOR</name></property></activation>
      <build>
        <plugins>
          <plugin>
            <artifactId>maven-failsafe-plugin</artifactId>
            <configuration>
              <systemPropertyVariables><junit.jupiter.execution.timeout.mode>disabled</junit.jupiter.execution.timeout.mode></systemPropertyVariables>
            </configuration>
          </plugin>
        </plugins>
      </build>
    </profile>
  </profiles>
</project>
